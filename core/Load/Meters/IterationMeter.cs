using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Load.Meters;

/// <summary>How an iteration has ended, as in <see cref="IterationStats"/>. A withdrawn one never began.
/// </summary>
internal enum IterationEnd : byte { Completed, Failed, Disconnected, CutOff, Empty, Withdrawn }

/// <summary>Counts how the iterations of one machine end.</summary>
/// <param name="losses">Null without a timeline.</param>
internal sealed class IterationMeter(Instant countsFrom, LossRecorder? losses)
{
    private readonly long[] _ends = new long[(int)IterationEnd.Withdrawn + 1];
    private long _running;

    /// <summary>How many are under way, with those of the warm-up.</summary>
    public long Open { get; private set; }

    /// <param name="counts">False in the warm-up.</param>
    public void Begin(bool counts) => (Open, _running) = (Open + 1, _running + (counts ? 1 : 0));

    public void End(IterationEnd end, Instant began, bool counts)
    {
        Invariant.Holds(Open > 0);
        Open--;
        if (!counts) return;
        _running--;
        _ends[(int)end]++;
        if (end is IterationEnd.Failed or IterationEnd.Disconnected) losses?.Fail(began - countsFrom);
    }

    public IterationStats ToStats(IReadOnlyList<Backlog> backlogs) => new(
        Of(IterationEnd.Completed), Of(IterationEnd.Failed) + Of(IterationEnd.Disconnected), Unfinished: 0,
        Of(IterationEnd.CutOff), Of(IterationEnd.Empty), _running)
    {
        Disconnected = Of(IterationEnd.Disconnected),
        Backlogs = backlogs,
    };

    private long Of(IterationEnd end) => _ends[(int)end];
}
