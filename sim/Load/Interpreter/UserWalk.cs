using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Follows one user through its setups and runs.</summary>
internal sealed class UserWalk
{
    private const int FirstSetupsMax = 5;

    private readonly UserLog _user;
    private readonly WorkflowScript _workflow;
    private readonly Interpretation _found;
    private readonly Verdicts _verdicts;
    private readonly RequestWalk _requests;
    private readonly SocketWalk _sockets;
    private readonly StepWalk _steps;

    /// <summary>When the setup of its session began; null without a session.</summary>
    private Window? _session;
    private Instant _setupOver;
    private bool _hadSession;
    private bool _hasRunInSession;
    private int _failedSetups;

    public UserWalk(UserLog user, Interpretation found)
    {
        (_user, _workflow, _found) = (user, user.Workflow, found);
        Values = new UserValues(_workflow.Job, found.Given, found.GivenStrings);
        _verdicts = new Verdicts(user, Values, found);
        _requests = new RequestWalk(user, Values, _verdicts, found);
        _sockets = new SocketWalk(user, Values, _verdicts, _requests, found);
        _steps = new StepWalk(user, Values, _verdicts, _requests, _sockets, found);
        Values.Drawn["vu"] = user.Next!.Request.Header(JobHeaders.User) ?? "1";
    }

    public UserValues Values { get; }

    private Duration? AgeMax => JobScript.DurationOf(_workflow.Json["setupAgain"]?["after"]);

    /// <returns>How its last setup or run has ended.</returns>
    /// <exception cref="DisagreementException">The job file does not explain its requests.</exception>
    public Flow Walk()
    {
        var flow = Flow.Passed;
        while (_user.Next is { } next)
        {
            _user.IsInSetup = _user.IsSetup(next);
            _user.Ready = _user.Ready with { To = Instant.Never };
            flow = _user.IsInSetup ? Setup() : Run();
            if (flow == Flow.Doubtful || (_requests.IsSessionDoubtful && _session is not null)) Skip();
            else _sockets.Close();
        }

        return flow;
    }

    private Flow Setup()
    {
        var first = _user.Next!;
        if (_session is { } old && !_requests.EndsSession
            && !(first.Sent + Timing.Grain >= old.From + AgeMax))
            throw new DisagreementException($"the setup at {first.Sent} was not due");
        // A session expires only after a run, also if that run has sent nothing.
        if (_session is not null && !_requests.EndsSession) _failedSetups = 0;
        if (!_hadSession && _failedSetups >= FirstSetupsMax)
            throw new DisagreementException($"the user goes on after {FirstSetupsMax} failed setups");
        Forget(_ => true);
        _requests.Jar.Clear();
        (_session, _hasRunInSession, _requests.EndsSession) = (null, false, false);
        Values.Drawn["run"] = $"{UserLog.RunOf(first)}";
        DrawnValues.Learn(_user, Values, _found);
        // A request that reached no server may have begun it.
        var began = _found.IsLossless ? _user.Begin(first) : new Window(_user.Ready.From, first.Sent);
        began = began with { From = began.From - Timing.Grain };
        var flow = _steps.WalkAll(_workflow.Setup);
        if (flow == Flow.Missing) DemandCutOff();
        if (ReferenceEquals(first, _user.Next) && flow != Flow.Doubtful)
            throw new DisagreementException($"a setup begins with step '{UserLog.StepOf(first)}'");
        if (flow == Flow.Passed) (_session, _setupOver, _hadSession) = (began, _user.Ready.To, true);
        if (flow != Flow.Failed) return flow;
        WaitAfter(began);
        _found.Unsteady.Add(_user.Timing);
        return flow;
    }

    private Flow Run()
    {
        var (first, run) = (_user.Next!, UserLog.RunOf(_user.Next!));
        if (run <= _user.Run)
            throw new DisagreementException(
                $"step '{UserLog.StepOf(first)}' follows the end of run {_user.Run}");
        DemandSession(run);
        var isNext = run == _user.Run + 1;
        // The log lacks the runs that sent nothing.
        if (!isNext && _found.IsLossless && WalkRun(_user.Run + 1) == Flow.Missing) DemandCutOff();
        var begin = _user.Begin(first);
        var flow = WalkRun(run);
        if (flow != Flow.Doubtful && _user.NextStep is { } next)
            throw new DisagreementException(flow switch
            {
                Flow.Failed => $"step '{next}' follows the failed step '{_steps.Stopper}'",
                Flow.Missing => $"step '{next}' comes in place of '{_steps.Stopper}'",
                _ => $"step '{next}' was sent, although the run had no such step left",
            });
        if (flow == Flow.Missing) DemandCutOff();
        _found.Runs.Add(new WalkedIteration(_user, begin, flow, _steps.Ended, _user.Ready.To)
        {
            FollowsRun = isNext && _hasRunInSession,
            HasSkipped = flow == Flow.Failed && _steps.HasSkipped,
            Setup =
                _session is { } session && !_hasRunInSession ? new Window(session.From, _setupOver) : null,
        });
        // A rate does not wait for a user that thinks after its last step.
        if (_workflow.HasRate) _user.Ready = _steps.Ended;
        else if (flow == Flow.Failed) _user.Ready += _steps.SkippedThink;
        if (_requests.EndsSession && !_hasRunInSession && isNext) WaitAfter(_session!.Value);
        else _failedSetups = 0;
        _hasRunInSession = true;
        return flow;
    }

    private void WaitAfter(Window setup)
    {
        var wait = Duration.FromSeconds(Math.Min(30, 1L << Math.Min(5, _failedSetups++)));
        _user.Ready = _user.Ready with { From = Instant.Later(_user.Ready.From, setup.From + wait) };
    }

    private Flow WalkRun(long run)
    {
        (_user.Run, _steps.SkippedThink, Values.Drawn["run"]) = (run, Duration.Zero, $"{run}");
        Forget(name => !_verdicts.OfSession.Contains(name));
        if (_workflow.Setup.Count == 0) _requests.Jar.Clear();
        DrawnValues.Learn(_user, Values, _found);
        return _steps.WalkAll(_workflow.Steps);
    }

    private void Forget(Func<string, bool> isOver)
    {
        foreach (var name in Values.Extracted.Keys.Where(isOver).ToList()) Values.Extracted.Remove(name);
        Values.Strings.RemoveWhere(name => isOver(name));
    }

    private void DemandSession(long run)
    {
        if (_workflow.Setup.Count == 0) return;
        if (_session is not { } session) throw new DisagreementException($"run {run} has no setup before it");
        if (_requests.EndsSession)
            throw new DisagreementException($"run {run} follows a status of setupAgain without a new setup");
        if (_hasRunInSession && _user.Begin(_user.Next!).From > session.To + AgeMax + Timing.Grain)
            throw new DisagreementException($"run {run} uses a session that is older than {AgeMax}");
    }

    private void DemandCutOff()
    {
        if (_found.IsLossless && !Pace.MayBeCutOff(_user))
            throw new DisagreementException(
                $"step '{_steps.Stopper}' is missing after run {_user.Run} began");
    }

    /// <summary>Passes over requests until the user surely begins anew.</summary>
    private void Skip()
    {
        _sockets.Forget();
        _found.Doubt(_user);
        var wasSetup = _user.IsInSetup;
        while (_user.Next is { } next)
        {
            if (_workflow.Setup.Count == 0 && UserLog.RunOf(next) != _user.Run) break;
            if (_user.IsSetup(next) && !wasSetup) break;
            wasSetup = _user.IsSetup(next);
            if (!wasSetup) _user.Run = UserLog.RunOf(next);
            _found.TallyOf(_workflow, UserLog.StepOf(_user.Take())).Unjudged++;
        }

        (_session, _hadSession, _failedSetups, _requests.IsSessionDoubtful) = (null, true, 0, false);
        _user.Ready = new Window(_user.Last.Sent, Instant.Never);
    }
}
