using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>How long a slot has run, as its gate hears of it. The clock stands still while a workflow that is
/// ready waits for cores. The slot itself waits only while nothing of it runs.</summary>
/// <param name="now">When this gate first knew of the start.</param>
/// <param name="startedAt">When the slot started.</param>
/// <param name="worked">How much of the time between them does not count as a wait.</param>
[Fingerprinted]
public sealed partial class SlotClock(int epoch, Instant now, Instant startedAt, Duration worked)
{
    // Running time up to the last report.
    private Duration _ran;
    private Duration _worked = worked;

    // A start is sent only when there are cores for it.
    private SlotActivity _activity = new(WaitsForCores: false, Works: true);

    public int Epoch { get; } = epoch;

    public Instant StartedAt { get; } = startedAt;

    /// <summary>Whether this gate knew of the start before the first report was due.</summary>
    public bool IsOwn { get; } = now - startedAt < Duration.FromSeconds(1);

    /// <summary>When this gate last heard of the slot, or first knew of its start.</summary>
    public Instant HeardAt { get; private set; } = now;

    /// <summary>Whether nothing of it ran at its last report, for lack of cores.</summary>
    public bool OnlyWaits => _activity is { WaitsForCores: true, Works: false };

    internal void Hear(SlotActivity? activity, Instant now)
    {
        if (!_activity.WaitsForCores) _ran += now - HeardAt;
        if (!_activity.WaitsForCores || _activity.Works) _worked += now - HeardAt;
        (HeardAt, _activity) = (now, activity ?? _activity);
    }

    /// <summary>Until when a job waits for the slot's result, if it has had enough results since an instant.
    /// </summary>
    internal Instant AwaitedUntil(Instant enoughAt, Duration silentAfter) => Instant.Sooner(
        HeardAt + silentAfter,
        enoughAt + (_activity.HasEndedLoad ? BestEffortManager.ReportTerm : BestEffortManager.EndTerm));

    /// <summary>When the slot will have run for <paramref name="term"/> if no further report comes. The time
    /// of a silent datacenter counts, because nobody knows whether the slot waits.</summary>
    /// <param name="waitsUntil">How long the slot may wait for cores.</param>
    internal Instant EndAfter(Duration term, Instant waitsUntil, Duration silentAfter)
    {
        var left = Duration.Longer(term - _ran, Duration.Zero);
        if (!_activity.WaitsForCores) return HeardAt + left;
        var silent = HeardAt + Duration.Longer(left, silentAfter);
        return _activity.Works ? silent : Instant.Sooner(waitsUntil + _worked, silent);
    }
}
