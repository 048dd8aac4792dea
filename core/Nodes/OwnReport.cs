using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Makes the report of a gate or manager about itself.</summary>
internal sealed class OwnReport(
    NodeId self,
    NodeRole role,
    string? release,
    NodeReplicas replicas,
    NodeMembership membership,
    NodeDrain drain)
{
    /// <summary>Less leaves no room for the files of a job, although the log may still have some.</summary>
    private const long DiskFreeBytesMin = 16 * 1024 * 1024;

    /// <param name="cutOff">Which workers a manager misses, or which datacenters a gate; null if
    /// none.</param>
    public NodeReport At(Instant now, string? cutOff = null)
    {
        var health = membership.FindOwnHealth(now);
        var (state, note) = replicas.WhyNoQuorum(now) is { } why ? (NodeState.NoQuorum, why)
            : replicas.FullDisks.Contains(self) || membership.DiskFreeBytes < DiskFreeBytesMin
                ? (NodeState.DiskFull, null)
            : drain.Told is "" && !replicas.HasSubstitutes ? (NodeState.Draining, DrainingNode.KeepData)
            : drain.Told is { } rest ? (NodeState.Draining, rest)
            : health?.WorstPressure >= Pressure.High ? (NodeState.Pressed, null)
            : (NodeState.Up, (string?)null);
        var (trouble, detail) = replicas.Repair is { } advice ? (NodeReport.NeedsRepair, advice)
            : replicas.DiskHangs ? (NodeReport.DiskHangs, note)
            : state < NodeState.DiskFull && replicas.FindLack(now) is { } lack
                ? (NodeReport.CatchingUp, lack)
            : state > NodeState.Pressed ? default
            : cutOff is not null ? (NodeReport.CutOff, cutOff)
            : replicas.Clock.ErrorAt(now) is { } error ? (NodeReport.WrongClock, Told(error))
            : default((string?, string?));
        return new NodeReport(self, role, state)
        {
            Trouble = trouble,
            Release = release,
            Crashes = replicas.Crashes.List(now),
            Certificate = membership.Certificate,
            CpuPermille = health?.CpuPermille,
            MemoryPermille = health?.MemoryPermille,
            Note = detail ?? note,
            Age = Duration.Zero,
        };
    }

    /// <summary>The node itself, if it drains.</summary>
    public IEnumerable<DrainingNode> Draining => drain.Told is { } rest
        ? [new DrainingNode(self, rest) { IsIrreplaceable = !replicas.HasSubstitutes }]
        : [];

    private static string Told(Duration error) =>
        $"its clock is {Duration.FromSeconds((Math.Abs(error.Milliseconds) + 500) / 1000)} "
        + $"{(error > Duration.Zero ? "ahead of" : "behind")} the cluster's time";
}
