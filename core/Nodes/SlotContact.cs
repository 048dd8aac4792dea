using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Tracks whether the gates still want a slot.</summary>
/// <remarks>While a slot runs, its manager keeps asking the job's gates about it. Only the gate that surely
/// leads the group answers. Attempts may start only within <see cref="Term"/> after a question that was
/// answered. So a datacenter that is cut off starts nothing later than that after the job's end, and stops
/// the rest when it is reachable again.</remarks>
[Fingerprinted]
public sealed partial class SlotContact
{
    /// <summary>How long attempts may start after an answered question. This is shorter than a gate waits for
    /// a cancellation, even if clock rates differ by a tenth.</summary>
    public static readonly Duration Term = Duration.FromSeconds(25);

    /// <summary>Between two questions about a slot.</summary>
    public static readonly Duration AskInterval = Duration.FromSeconds(5);

    // Questions are grouped into moments, so that fewer steps are needed.
    private static readonly Duration AskMoment = Duration.FromMilliseconds(10);

    /// <summary>After this time without a question, a gate takes the datacenter for silent.</summary>
    public static readonly Duration SilentAfter = AskInterval * 3;

    private Instant _askedAt;

    private SlotContact(Instant? wantedAt) => WantedAt = wantedAt;

    /// <summary>When the gates last confirmed the slot; null if never.</summary>
    public Instant? WantedAt { get; private set; }

    /// <summary>Until when attempts may start; null if no gate confirmed the slot.</summary>
    public Instant? WantedUntil => WantedAt + Term;

    /// <summary>Whether the newest question was answered, or none was sent.</summary>
    public bool IsAnswered => WantedAt >= _askedAt;

    /// <summary>How long after a confirmation the load of a part that may move has surely stopped.</summary>
    /// <remarks>A worker that stands still stops nothing, but its workloads end with its lease. The speeds of
    /// clocks may differ by a tenth.</remarks>
    /// <param name="limit">The job's <c>stopWithoutGate</c>.</param>
    public static Duration StoppedAfter(Duration limit) =>
        (limit + ManagerConfig.Default.LeaseTerm) / 10 * 11;

    /// <summary>For a slot that a gate started.</summary>
    /// <param name="askedAt">When the gate asked for the start.</param>
    public static SlotContact Started(Instant askedAt) => new(askedAt);

    /// <summary>For a slot that another primary or an earlier life of this manager started.</summary>
    public static SlotContact Unheard() => new(null);

    /// <summary>When to ask about the slot next. The hash spreads the slots over the interval, so that the
    /// gates do not get all questions at once.</summary>
    /// <param name="hash">Of the slot.</param>
    public static Instant NextQuestion(Instant now, ulong hash)
    {
        var interval = AskInterval.Nanoseconds;
        var moment = AskMoment.Nanoseconds * (long)(hash % (ulong)(interval / AskMoment.Nanoseconds));
        var past = (now.Nanoseconds - moment) % interval;
        return now + new Duration(past < 0 ? -past : interval - past);
    }

    /// <summary>Whether attempts may be started.</summary>
    public bool IsWanted(Instant now) => now < WantedUntil;

    /// <summary>A question is sent.</summary>
    public void Ask(Instant now) => _askedAt = now;

    /// <summary>A gate confirmed the slot. The confirmation counts from when its question was sent. False if
    /// it is not new.</summary>
    public bool Answer(Instant askedAt)
    {
        if (askedAt > _askedAt || (WantedAt is { } known && askedAt <= known)) return false;
        WantedAt = askedAt;
        return true;
    }
}
