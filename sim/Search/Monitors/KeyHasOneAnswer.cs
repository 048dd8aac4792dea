using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Safety, AD-40: all final answers for a key name the same job file and the same job.</summary>
internal sealed class KeyHasOneAnswer : Promise
{
    private readonly Dictionary<string, Answered> _first = [];

    private void OnAnswered(Event fact)
    {
        var answer = (Answered)fact;
        _first.TryAdd(answer.Key, answer);
        Require(_first[answer.Key].Says == answer.Says, $"{answer}; before, {_first[answer.Key]}");
    }

    /// <param name="job">Null if the job file is rejected.</param>
    public sealed class Answered(string key, string file, JobId? job)
        : Fact<KeyHasOneAnswer>($"'{key}' with job file {file} is {(job is null ? "rejected" : $"{job}")}")
    {
        public string Key => key;

        public (string File, JobId? Job) Says => (file, job);
    }

    [Start]
    [OnEventDoAction(typeof(Answered), nameof(OnAnswered))]
    private sealed class Watching : State;
}
