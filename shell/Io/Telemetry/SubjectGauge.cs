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
    public SubjectGauge(Meter meter, string name, string? unit, string help, string label)
    {
        meter.CreateObservableGauge(name, Observe, unit, help);

        IEnumerable<Measurement<double>> Observe() => _newest.Select(known => new Measurement<double>(
            known.Value, new("node", known.Key.Node.Name), new(label, known.Key.Subject)));
    }

    public void Record(NodeId node, string subject, double value) => _newest[(node, subject)] = value;

    public void End(NodeId node, string subject) => _newest.TryRemove((node, subject), out _);
}
