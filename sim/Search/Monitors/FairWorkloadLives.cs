using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Safety, AD-41: a guard kills only after a whole grace period over the budget.</summary>
internal sealed class FairWorkloadLives : Promise
{
    private readonly List<(Instant At, bool IsOver)> _samples = [];

    private void OnSampled(Event fact) => _samples.Add(((Sampled)fact).What);

    private void OnKilled(Event fact)
    {
        var over = _samples.Count == 0 ? Duration.Zero : _samples[^1].At - Excess.Since(_samples);
        Require(over >= ((Killed)fact).Grace, $"{fact}, but it was over its budget for {over}");
    }

    /// <summary>The guard gets a sample.</summary>
    /// <param name="at">When it was taken.</param>
    public sealed class Sampled(Instant at, bool isOver)
        : Fact<FairWorkloadLives>($"at {at} the workload was {(isOver ? "over" : "under")} its budget")
    {
        public (Instant At, bool IsOver) What => (at, isOver);
    }

    public sealed class Killed(Duration grace)
        : Fact<FairWorkloadLives>($"a workload with a grace period of {grace} is killed")
    {
        public Duration Grace => grace;
    }

    [Start]
    [OnEventDoAction(typeof(Sampled), nameof(OnSampled))]
    [OnEventDoAction(typeof(Killed), nameof(OnKilled))]
    private sealed class Watching : State;
}
