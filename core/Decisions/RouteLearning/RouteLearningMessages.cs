using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

// ---- Where jobs go, and what is learned from them, at each gate: GateJobManager

public abstract record RouteInput
{
    private RouteInput() { }

    /// <summary>A new job needs datacenters.</summary>
    public sealed record Submitted(RoutingRequest Request, RoutingView View) : RouteInput;

    /// <summary>A slot was sent to its datacenter. A repeat changes nothing.</summary>
    /// <param name="Deadline">Of its job.</param>
    public sealed record Dispatched(SentSlot Slot, Instant Deadline) : RouteInput;

    /// <summary>The datacenter has confirmed the slot's reservation.</summary>
    /// <param name="RttMs">The predicted round trip.</param>
    public sealed record Reserved(SentSlot Slot, double RttMs) : RouteInput;

    /// <summary>The slot's result has arrived.</summary>
    /// <param name="Held">How long the slot waited and ran, by the datacenter's clock.</param>
    public sealed record Finished(SentSlot Slot, Duration Held) : RouteInput;

    /// <summary>That result is committed.</summary>
    public sealed record Reported(SentSlot Slot, bool HasCompleted) : RouteInput;

    /// <summary>The slot has left its datacenter without a result.</summary>
    public sealed record Released(SentSlot Slot, Departure Why) : RouteInput;

    /// <summary>This gate will see no result of the slot: the job has ended, or another gate leads.</summary>
    /// <param name="IsTimeout">Whether its deadline has ended it.</param>
    /// <param name="IsHeard">Whether the datacenter's heartbeats still arrive.</param>
    public sealed record Abandoned(SentSlot Slot, bool IsTimeout, bool IsHeard) : RouteInput;

    /// <summary>Another gate has told what it has learned of a datacenter.</summary>
    public sealed record DelayHeard(SharedDelay Delay) : RouteInput;

    /// <summary>A manager has answered, with whatever answer.</summary>
    public sealed record Answered(NodeId Manager) : RouteInput;

    /// <summary>A command to a manager was not answered in time.</summary>
    public sealed record Unanswered(NodeId Manager) : RouteInput;
}

/// <param name="Datacenter">Null if the slot has none that this gate knows.</param>
public readonly record struct SentSlot(JobId Job, int Slot, DatacenterName? Datacenter);

/// <summary>Why a slot has left its datacenter.</summary>
public enum Departure : byte
{
    Refused,

    /// <summary>It was reserved, and has moved to cores that are free sooner.</summary>
    Spilled,

    /// <summary>It has moved before the datacenter confirmed the reservation.</summary>
    Unconfirmed,

    /// <summary>It ran a part of a total, and the datacenter was lost.</summary>
    Lost,
}

public abstract record RouteEffect
{
    private RouteEffect() { }

    public sealed record Place(RoutingDecision Decision) : RouteEffect;

    /// <summary>Tells operators that a result has changed the datacenter's estimate.</summary>
    public sealed record TellLearned(DatacenterName Datacenter) : RouteEffect;

    /// <summary>Tells operators that what was learned of the datacenter is too old now.</summary>
    public sealed record TellForgotten(string Datacenter) : RouteEffect;
}

public enum RouteVerdict : byte
{
    Accepted,

    /// <summary>This gate has not sent the slot there, or knows no such manager.</summary>
    Unknown,
}
