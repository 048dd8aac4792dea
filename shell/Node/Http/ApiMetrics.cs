using System.Diagnostics.Metrics;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>The metrics of the API and of its process.</summary>
/// <remarks>It has its own registry, because gates in one process may share theirs, and these metrics must
/// end with their server.</remarks>
internal sealed class ApiMetrics : IDisposable
{
    private readonly MetricsRegistry _registry = new();
    private readonly Counter<long> _requests;
    private readonly Counter<double> _seconds;
    private readonly INodeApi _node;
    private int _streams;
    private Measurement<int>[] _problems = [];

    /// <param name="directory">The gate's data; null if nobody is to back it up.</param>
    public ApiMetrics(INodeApi node, string? directory)
    {
        _node = node;
        var meter = _registry.Meter;
        _requests = meter.CreateCounter<long>(
            "hyperscale.http.requests", null, "HTTP requests, by route and status");
        _seconds = meter.CreateCounter<double>(
            "hyperscale.http.request.time", "s", "Total time to respond to requests, without event streams");
        meter.CreateObservableGauge(
            "hyperscale.node.ready", () => Of(node.WhyNotServing is null ? 1 : 0), null,
            "1 if /readyz responds with 200, else 0");
        meter.CreateObservableGauge(
            "hyperscale.disk.blocked", () => Of(node.DiskHangs || node.DiskShortage is not null ? 1 : 0),
            null,
            "1 if the disk of the node's log is full or hangs, else 0");
        AddProcess(meter);
        if (node is not IGateApi gate) return;
        meter.CreateObservableGauge(
            "hyperscale.http.event.streams", () => Of(Volatile.Read(ref _streams)), null,
            "Clients that follow a job's events");
        meter.CreateObservableGauge(
            "hyperscale.cluster.problems", () => Volatile.Read(ref _problems), null,
            "Problems that status --cluster shows at this gate, counted every 15 s");
        new GateMetrics(gate).AddTo(meter);
        if (directory is null) return;
        meter.CreateObservableGauge(
            "hyperscale.backup.age",
            () => new Measurement<double>(BackupStamp.GetAge(directory).TotalSeconds, Node), "s",
            "Time since the gate's last backup, or since its data directory was made");
    }

    public void OnStatus(int problems) => Volatile.Write(ref _problems, [Of(problems)]);

    /// <summary>Everything of the node and of its API in the Prometheus text format.</summary>
    public string Write() => _node.Metrics.Write() + _registry.Write();

    /// <param name="route">Method and pattern of the route, or one name for all unknown ones.</param>
    public void OnAnswered(string route, int status, TimeSpan? elapsed)
    {
        var label = new KeyValuePair<string, object?>("route", route);
        _requests.Add(1, Node, label, new("status", status));
        if (elapsed is { } time) _seconds.Add(time.TotalSeconds, Node, label);
    }

    /// <summary>Counts a reader of events until it is disposed.</summary>
    public EventStream OpenStream() => new(this, Interlocked.Increment(ref _streams));

    public void Dispose() => _registry.Dispose();

    private KeyValuePair<string, object?> Node => new("node", _node.Id.Name);

    private Measurement<int> Of(int value) => new(value, Node);

    private static void AddProcess(Meter meter)
    {
        meter.CreateObservableGauge(
            "process.resident.memory", () => Environment.WorkingSet, "By", "Resident memory of this process");
        meter.CreateObservableGauge(
            "dotnet.heap", () => GC.GetTotalMemory(false), "By", "Managed memory of this process");
        meter.CreateObservableCounter(
            "process.cpu", () => Environment.CpuUsage.TotalTime.TotalSeconds, "s",
            "Processor time of this process");
    }

    /// <summary>One reader of events.</summary>
    /// <param name="Number">How many there are with it.</param>
    public readonly record struct EventStream(ApiMetrics Metrics, int Number) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref Metrics._streams);
    }
}
