using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Runs;
using Microsoft.Coyote.Runtime;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>The monitors of one schedule.</summary>
internal sealed class Promises
{
    private readonly ICoyoteRuntime _runtime;
    private readonly string? _only;
    private readonly HashSet<string> _told = [];

    /// <param name="only">The name of the only one that gets its facts; null for all.</param>
    public Promises(ICoyoteRuntime runtime, string? only)
    {
        (_runtime, _only) = (runtime, only);
        runtime.RegisterMonitor<KeyHasOneJob>();
        runtime.RegisterMonitor<KeyHasOneAnswer>();
        runtime.RegisterMonitor<RetriesKeepBudget>();
        runtime.RegisterMonitor<JobEndsOnce>();
        runtime.RegisterMonitor<LoadKeepsTotal>();
        runtime.RegisterMonitor<FairWorkloadLives>();
        runtime.RegisterMonitor<SubmissionIsAnswered>();
        runtime.RegisterMonitor<GrantedRetryStarts>();
        runtime.RegisterMonitor<JobEnds>();
        runtime.RegisterMonitor<ExcessIsStopped>();
        runtime.RegisterMonitor<GossipConverges>();
    }

    /// <summary>Stands for the state of all monitors, because that follows from the set of facts.</summary>
    public ulong Fingerprint { get; private set; }

    /// <summary>Gets each new fact in words; null if nobody reads them.</summary>
    public FailureStory? Story { get; init; }

    public void Tell<TPromise>(Fact<TPromise> fact)
        where TPromise : Promise
    {
        if (_only is not null && _only != typeof(TPromise).Name) return;
        var text = fact.ToString();
        if (_told.Add(text))
        {
            Fingerprint ^= Rng.Mix(Rng.HashText(text));
            Story?.AddStep($"    {typeof(TPromise).Name} sees: {text}");
        }

        _runtime.Monitor<TPromise>(fact);
    }
}
