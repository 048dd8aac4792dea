using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Safety, AD-40: however often a submission arrives, only one job of it starts.</summary>
internal sealed class KeyHasOneJob : Promise
{
    private readonly Dictionary<string, JobId> _jobs = [];

    private void OnStarted(Event fact)
    {
        var (key, job) = ((Started)fact).What;
        _jobs.TryAdd(key, job);
        Require(_jobs[key] == job, $"{fact}, but {_jobs[key]} has started before");
    }

    /// <param name="key">For a submission without a key, its unique name.</param>
    public sealed class Started(string key, JobId job) : Fact<KeyHasOneJob>($"{job} starts for '{key}'")
    {
        public (string Key, JobId Job) What => (key, job);
    }

    [Start]
    [OnEventDoAction(typeof(Started), nameof(OnStarted))]
    private sealed class Watching : State;
}
