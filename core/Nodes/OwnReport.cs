using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Resources;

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
    public NodeReport At(Instant now)
    {
        var health = membership.Health.Of(self, now);
        var (state, note) = replicas.WhyNoQuorum(now) is { } why ? (NodeState.NoQuorum, why)
            : replicas.FullDisks.Contains(self) ? (NodeState.DiskFull, null)
            : drain.Told is { } rest ? (NodeState.Draining, rest)
            : health?.WorstPressure >= Pressure.High ? (NodeState.Pressed, null)
            : (NodeState.Up, (string?)null);
        return new NodeReport(self, role, state)
        {
            Release = release,
            CpuPermille = health?.CpuPermille,
            MemoryPermille = health?.MemoryPermille,
            Note = note,
            Age = Duration.Zero,
        };
    }
}
