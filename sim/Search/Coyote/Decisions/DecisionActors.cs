using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>The machines of one decision, with a source for everything that can race.</summary>
/// <param name="follow">What the nodes do at once after each event; null for nothing.</param>
internal sealed class DecisionActors(LedgerWorld world, Stage stage, Action? follow = null) : ActorWorld
{
    public override Instant Now => world.Now;

    public override void AfterTurn() => follow?.Invoke();

    public override void Finish() => world.Finish();

    public override void AddTo(ref Fingerprint fingerprint) => world.AddTo(ref fingerprint);

    public void AddConnection(string link) => Add<ConnectionActor>(
        link, () => world.NextOn(link) is not null, () => world.DeliverNext(link),
        next: () => world.NextOn(link));

    public void AddLosses(params string[] links) =>
        AddFaults("lost messages", "loses a message", world.LoseNext, links);

    public void AddCopies(params string[] links) =>
        AddFaults("repeated messages", "delivers a message, and later a copy", world.RepeatNext, links);

    /// <summary>Each turn takes the time to the next deadline of a machine.</summary>
    public void AddTimers(int count) => Add<TimerActor>(
        "the next timer fires", () => world.NextDeadline != Instant.Never,
        () => world.Pass(Instant.Later(world.NextDeadline, Now) - Now), new Limit("timers", count));

    public void AddTime(Duration step, int count) => Add<TimerActor>(
        $"{step} pass", () => true, () => world.Pass(step), new Limit($"steps of {step}", count));

    public void AddLog<TCommand>(string of, ModelLog<TCommand> log, Action commit) => Add<DiskActor>(
        $"the log of {of} commits", () => !log.IsEmpty, commit,
        next: () => log.Proposed.First()!.GetType().Name);

    /// <param name="change">Gets how many of the proposed entries survive.</param>
    public void AddNewLeaders<TCommand>(string of, ModelLog<TCommand> log, Action<long> change)
    {
        var limit = new Limit($"new leaders of {of}", stage.Faults);
        AddFault($"a new leader of {of} drops what is proposed", () => true, () => change(0), limit);
        AddFault(
            $"a new leader of {of} keeps what is proposed", () => !log.IsEmpty, () => change(log.Count),
            limit);
    }

    private void AddFaults(string kind, string what, Action<string> strike, string[] links)
    {
        var limit = new Limit(kind, stage.Faults);
        foreach (var link in links)
        {
            AddFault(
                $"{link} {what}", () => world.NextOn(link) is not null, () => strike(link), limit,
                () => world.NextOn(link));
        }
    }

    private void AddFault(
        string name, Func<bool> isPossible, Action strike, Limit limit, Func<string?>? next = null)
    {
        Add<FailureActor>(name, isPossible, Strike, limit, next);

        void Strike()
        {
            stage.Story?.ListFault(Now, name);
            strike();
        }
    }
}
