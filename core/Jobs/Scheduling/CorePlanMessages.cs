using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

public abstract record PlanInput
{
    private PlanInput() { }

    /// <summary>Gives out free cores, if the plan is due.</summary>
    public sealed record Tick : PlanInput;

    /// <param name="Workers">Those that take work, idle, in the order of their names.</param>
    public sealed record WorkersChanged(IReadOnlyList<WorkerCores> Workers) : PlanInput;

    /// <summary>A slot waits for cores. If it had some, it has lost them.</summary>
    public sealed record Queued(CoreAsk Ask) : PlanInput;

    /// <summary>A gate has told when the other datacenters of a waiting slot's job expect cores.</summary>
    public sealed record OthersExpected(SlotKey Slot, Instant At) : PlanInput;

    /// <summary>What a slot that has its turn runs, and what it will run.</summary>
    /// <param name="Later">In the order of <see cref="JobNeeds.InOrder"/>.</param>
    public sealed record WorkChanged(
        SlotKey Slot, JobNeeds Job, IReadOnlyList<RunningWork> Running, IReadOnlyList<LaterWork> Later)
        : PlanInput;

    /// <summary>A slot needs no cores any more.</summary>
    public sealed record Left(SlotKey Slot) : PlanInput;

    /// <summary>In a forecast, all work has ended and become ready at its planned time.</summary>
    public sealed record RanAsPlanned : PlanInput;

    /// <summary>In a forecast, a slot starts on the cores that it was offered.</summary>
    public sealed record OfferTaken(PlanEffect.Offer Offer) : PlanInput;
}

/// <summary>Cores that a slot gets now.</summary>
public abstract record PlanEffect(SlotKey Slot, IReadOnlyList<Seat> Seats)
{
    /// <summary>Starts ready workflows of a started slot.</summary>
    public sealed record Start(SlotKey Slot, IReadOnlyList<Seat> Seats) : PlanEffect(Slot, Seats);

    /// <summary>Keeps the cores for a waiting slot until it starts.</summary>
    public sealed record Hold(SlotKey Slot, IReadOnlyList<Seat> Seats) : PlanEffect(Slot, Seats);

    /// <summary>Tells a slot that waits for other datacenters that it could start on what is left. The next
    /// plan may give these cores to others, so that jobs do not block each other.</summary>
    public sealed record Offer(SlotKey Slot, IReadOnlyList<Seat> Seats) : PlanEffect(Slot, Seats);
}

public enum PlanVerdict : byte
{
    /// <summary>No waiting work can begin because of it.</summary>
    Settled,

    /// <summary>Waiting work may be able to begin, so the next tick plans.</summary>
    Due,

    /// <summary>The tick has planned. Only its offers count from now on.</summary>
    Planned,
}
