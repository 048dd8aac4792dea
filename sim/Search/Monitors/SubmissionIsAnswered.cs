namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Liveness, AD-40: every submission gets its answer.</summary>
internal sealed class SubmissionIsAnswered : Promise
{
    private readonly HashSet<string> _open = [];

    private void OnSubmitted(Event fact)
    {
        _open.Add(((Submitted)fact).Name);
        RaiseGotoStateEvent<AnswerIsOwed>();
    }

    private void OnAnswered(Event fact)
    {
        _open.Remove(((Answered)fact).Name);
        if (_open.Count == 0) RaiseGotoStateEvent<AllAnswered>();
    }

    public sealed class Submitted(string name) : Fact<SubmissionIsAnswered>($"'{name}' is submitted")
    {
        public string Name => name;
    }

    public sealed class Answered(string name) : Fact<SubmissionIsAnswered>($"'{name}' is answered")
    {
        public string Name => name;
    }

    [Start]
    [Cold]
    [OnEventDoAction(typeof(Submitted), nameof(OnSubmitted))]
    private sealed class AllAnswered : State;

    [Hot]
    [OnEventDoAction(typeof(Submitted), nameof(OnSubmitted))]
    [OnEventDoAction(typeof(Answered), nameof(OnAnswered))]
    private sealed class AnswerIsOwed : State;
}
