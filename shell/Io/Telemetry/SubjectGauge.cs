using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>A gauge of what a node knows of others: it shows the newest value of each until that one is
/// gone.</summary>
/// <remarks>A <see cref="Gauge{T}"/> has no way to end a series.</remarks>
internal sealed class SubjectGauge
{
    private readonly ConcurrentDictionary<(NodeId Node, string Subject), double> _newest = new();

    /// <param name="label">The label that holds the subject's name.</param>
    /// <param name="former">The name in earlier releases, and the factor to its unit.</param>
    public SubjectGauge(
        Meter meter, string name, string? unit, string help, string label,
        (string Name, double Factor)? former = null)
    {
        meter.CreateObservableGauge(name, () => Times(1), unit, help);
        if (former is { } kept) meter.CreateObservableGauge(kept.Name, () => Times(kept.Factor), null, help);

        IEnumerable<Measurement<double>> Times(double factor) =>
            _newest.Select(known => new Measurement<double>(
                known.Value * factor, new("node", known.Key.Node.Name), new(label, known.Key.Subject)));
    }

    public void Record(NodeId node, string subject, double value) => _newest[(node, subject)] = value;

    public void End(NodeId node, string subject) => _newest.TryRemove((node, subject), out _);
}
