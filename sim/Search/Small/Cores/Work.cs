using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Cores;

/// <summary>A job of one workflow.</summary>
internal sealed class Work(CoreAsk ask)
{
    public CoreAsk Ask => ask;

    public CoreNeed Need => ask.Needs[0];

    public IReadOnlyList<int> Workers { get; private set; } = [];

    public Instant Start { get; private set; } = Instant.Never;

    /// <summary>By its job file.</summary>
    public Instant PlannedEnd => Start + Need.Length;

    /// <summary>The truth, which the scheduler does not know.</summary>
    public Instant End { get; set; }

    public void Begin(Instant now, IReadOnlyList<int> workers) =>
        (Start, End, Workers) = (now, now + Need.Length, workers);

    public override string ToString() => $"job {ask.Key.Slot.Job.Op} ({Need} for {Need.Length})";
}
