using System.Text;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>All series of one metric, by their labels in Prometheus text.</summary>
/// <param name="type">The metric's type, as Prometheus calls it.</param>
internal abstract class MetricFamily(string type, string help)
{
    private readonly object _gate = new();
    private readonly LabelTexts _labels = new();

    public void Record(ReadOnlySpan<KeyValuePair<string, object?>> tags, double value)
    {
        lock (_gate) Add(_labels.Of(tags), value);
    }

    public void WriteTo(StringBuilder text, string name)
    {
        PrometheusText.WriteHead(text, name, type, help);
        lock (_gate) WriteSeries(text, name);
    }

    /// <summary>Drops what only an observation shows, before everything is observed again.</summary>
    public virtual void BeginScrape()
    {
    }

    protected abstract void Add(string labels, double value);

    protected abstract void WriteSeries(StringBuilder text, string name);
}

/// <summary>A counter or gauge.</summary>
/// <param name="isObserved">Each scrape observes all series anew: one that is not observed has
/// ended.</param>
internal sealed class ValueFamily(bool isCounter, bool isSum, bool isObserved, string help)
    : MetricFamily(isCounter ? "counter" : "gauge", help)
{
    private readonly SortedDictionary<string, double> _series = new(StringComparer.Ordinal);

    public override void BeginScrape()
    {
        if (isObserved) _series.Clear();
    }

    protected override void Add(string labels, double value) =>
        _series[labels] = isSum ? _series.GetValueOrDefault(labels) + value : value;

    protected override void WriteSeries(StringBuilder text, string name)
    {
        foreach (var (labels, value) in _series) PrometheusText.WriteLine(text, name, labels, value);
    }
}

/// <summary>A histogram: each bucket counts the values up to its bound, those of lower buckets
/// included.</summary>
/// <param name="bounds">Ascending; the bucket of all values comes after them.</param>
internal sealed class HistogramFamily(IReadOnlyList<double> bounds, string help)
    : MetricFamily("histogram", help)
{
    private readonly SortedDictionary<string, Series> _series = new(StringComparer.Ordinal);

    protected override void Add(string labels, double value)
    {
        if (!_series.TryGetValue(labels, out var series))
            _series.Add(labels, series = new Series(new long[bounds.Count + 1]));
        for (var i = 0; i < bounds.Count; i++)
            if (value <= bounds[i]) series.UpTo[i]++;
        series.UpTo[^1]++;
        series.Sum += value;
    }

    protected override void WriteSeries(StringBuilder text, string name)
    {
        foreach (var (labels, series) in _series)
            PrometheusText.WriteHistogram(text, name, labels, bounds, series.UpTo, series.Sum);
    }

    private sealed class Series(long[] upTo)
    {
        public long[] UpTo { get; } = upTo;

        public double Sum { get; set; }
    }
}
