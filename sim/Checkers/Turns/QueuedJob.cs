using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>A job, as messages and processes show it.</summary>
internal sealed class QueuedJob(JobId id, JobSpec spec, WallTime submitted, Instant seenAt, Plan plan)
{
    public JobId Id { get; } = id;

    public JobSpec Spec { get; } = spec;

    /// <summary>Its place in every queue.</summary>
    public WallTime Submitted { get; set; } = submitted;

    public Instant SeenAt { get; } = seenAt;

    /// <summary>What its first workflows need, largest first.</summary>
    public IReadOnlyList<Need> Needs { get; } = Need.List(spec.Workflows.Where(one => one.IsFirst));

    /// <summary>What all its workflows need.</summary>
    public IReadOnlyList<Need> AllNeeds { get; } = Need.List(spec.Workflows);

    /// <summary>Its longest chain of planned durations and pauses.</summary>
    public Duration Length { get; } = JobShape.EndsOf(spec.Workflows, workflow => workflow.Duration).Max();

    /// <summary>The datacenters that it allows and whose workers are large enough.</summary>
    public IReadOnlyList<string> Places { get; } =
    [
        .. plan.Topology.Datacenters.Where(place => place.Fits(spec)).Select(place => place.Name)
            .Where(name => spec.Datacenters.Only.Count == 0 || spec.Datacenters.Only.Contains(name))
            .Where(name => spec.Datacenters.Shares.Count < spec.Datacenters.Count
                || spec.Datacenters.Shares.Any(share => share.Datacenter == name)),
    ];

    /// <summary>Where each slot is; null until a gate asks a datacenter for it.</summary>
    public SlotStay?[] Slots { get; } = new SlotStay?[spec.Datacenters.Count];

    public bool HasSeveralSlots => Slots.Length > 1;

    public bool IsStarted { get; set; }

    public bool IsEnded { get; set; }

    /// <summary>Whether gates must move a slot that would start there at once. It leaves a preferred
    /// datacenter for another only if that is worth it, which the checkers do not judge.</summary>
    public bool MustMove(string from, string to) => plan.Options.Gate.Capacity.IsSpilloverEnabled
        && Places.Contains(to)
        && (!Spec.Datacenters.Preferred.Contains(from) || Spec.Datacenters.Preferred.Contains(to));

    public override string ToString() => $"{Id} ({Spec.Name})";
}
