using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>A reserved slot in a datacenter's queue.</summary>
/// <param name="Needs">What it begins with.</param>
public sealed record CoreAsk(
    SlotKey Slot,
    WallTime Submitted,
    [field: NotInFingerprint("follows from the slot")] JobNeeds Job,
    IReadOnlyList<CoreNeed> Needs)
{
    /// <summary>When the job's other datacenters expect cores; null if it waits for none.</summary>
    public Instant? OthersAt { get; init; }

    /// <summary>Its place in the queue.</summary>
    public (WallTime Submitted, SlotKey Slot) Turn => (Submitted, Slot);

    /// <summary>The workflows that it does not begin with.</summary>
    internal IReadOnlyList<LaterWork> Later => Job.Whole.Count == Needs.Count ? [] :
    [
        .. Job.Whole.Where(need => !Needs.Any(first => first.Workflow == need.Workflow))
            .Select(need => new LaterWork([need])),
    ];

    internal bool HasLater => Job.Whole.Count > Needs.Count;
}

/// <summary>A workflow, or a part of one, that has its cores.</summary>
public readonly record struct RunningWork(int Workflow, NodeId Worker, CoreUse Use);

/// <summary>Workflows that will start together, when those have ended that they depend on.</summary>
/// <param name="NotBefore">The end of a pause or a backoff that has begun.</param>
/// <param name="IsReady">Whether they wait for nothing but cores.</param>
public readonly record struct LaterWork(
    IReadOnlyList<CoreNeed> Needs, Instant NotBefore = default, bool IsReady = false)
{
    public int Workflow => Needs[0].Workflow;
}

/// <summary>Keeps a workflow of a slot away from workers that should not run it.</summary>
public delegate CoreNeed Steering(SlotKey slot, CoreNeed need);
