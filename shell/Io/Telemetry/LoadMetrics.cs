using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Series;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>The series of the jobs that the gates of this process lead.</summary>
internal sealed class LoadMetrics : IDisposable
{
    private const string Omitted = "hyperscale_load_jobs_omitted";

    private readonly object _gate = new();
    private readonly List<Func<ShownLoads>> _sources = [];
    private readonly LoadSeriesBoard _board = new();
    private readonly CancellationTokenSource _stop = new();
    private Task? _pushing;

    /// <summary>A gate has started. Its series also go to a collector, if the environment names one.
    /// </summary>
    public void Add(Func<ShownLoads> gate, ILogger logger)
    {
        lock (_gate)
        {
            _sources.Add(gate);
            _pushing ??= new OtlpSettings() is { Endpoint: not null } settings
                ? Task.Run(() => PushAsync(settings, logger))
                : Task.CompletedTask;
        }
    }

    public void Remove(Func<ShownLoads> gate)
    {
        lock (_gate) _sources.Remove(gate);
    }

    /// <summary>Nothing in a process without a gate.</summary>
    public void WriteTo(StringBuilder text)
    {
        if (Read() is not var (_, series, omitted)) return;
        foreach (var metric in LoadMetric.All)
        {
            var name = PrometheusText.Name(metric.Name, metric.Unit, metric.Kind == LoadMetricKind.Counter);
            PrometheusText.WriteHead(text, name, $"{metric.Kind}".ToLowerInvariant(), metric.Help);
            foreach (var point in series.SelectMany(metric.PointsOf))
            {
                var labels = PrometheusText.Labels(point.Tags);
                if (metric.Kind == LoadMetricKind.Histogram)
                    PrometheusText.WriteHistogram(
                        text, name, labels, OtlpMessage.Bounds, point.Step!.UpTo, (double)point.Step.Seconds);
                else PrometheusText.WriteLine(text, name, labels, point.Value);
            }
        }

        PrometheusText.WriteHead(text, Omitted, "gauge", "Jobs that lack series, because there are too many");
        PrometheusText.WriteLine(text, Omitted, "", omitted);
    }

    public void Dispose()
    {
        if (_stop.IsCancellationRequested) return;
        _stop.Cancel();
        _pushing?.GetAwaiter().GetResult();
        _stop.Dispose();
    }

    private (WallTime At, IReadOnlyList<LoadSeries> Series, int Omitted)? Read()
    {
        lock (_gate)
        {
            if (_sources.Count == 0) return null;
            List<ShownLoads> gates = [.. _sources.Select(source => source())];
            var (series, omitted) = _board.Read(gates);
            // The time of the reading, so that it never overtakes the last numbers, which 'run' sends.
            var times = gates.Where(gate => gate.Jobs.Count > 0).Select(gate => gate.At.UnixMilliseconds);
            return (new WallTime(times.DefaultIfEmpty().Min()), series, omitted);
        }
    }

    private async Task PushAsync(OtlpSettings settings, ILogger logger)
    {
        using var collector = new OtlpCollector(settings);
        using var timer = new PeriodicTimer(settings.LoadInterval);
        using var stopping = _stop.Token.Register(timer.Dispose);
        string? before = null;
        while (await timer.WaitForNextTickAsync())
        {
            if (Read() is not (var at, [_, ..] series, _)) continue;
            var fault = await collector.SendAsync(series, at, _stop.Token);
            if (fault is not null && fault != before && !_stop.IsCancellationRequested)
                ShellLog.MetricsNotSent(logger, fault);
            before = fault;
        }
    }
}
