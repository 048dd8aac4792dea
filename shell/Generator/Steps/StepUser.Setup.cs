using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>The steps that a user sends before its first run, and again when its session ends.</summary>
internal sealed partial class StepUser : ISessionUser
{
    private const string FailedNote = "a user's setup failed, so that user waited and sent no load";
    private const string RefusedNote = "an answer with a status of setupAgain ended a user's session";

    private static readonly string GaveUpNote =
        $"a user gave up and made no load, because its setup failed {UserSession.TriesMax} times";

    public UserSession? Session { get; }

    public void SetUp(long now)
    {
        _meter = Loop.Meter;
        // A login page can answer differently to the cookies of an old session.
        _exchange.BeginVisit();
        Session!.OnSetupBegan(new Instant(now));
        TellTime();
        var number = RunNumber.OfSetup(_share.UserOf(Number), _runs);
        if (_run.BeginSetup(number, _share.Load.RowOf))
        {
            GoOn(now);
            return;
        }

        _meter.Note($"{DataSpec.NoRowLeftIn}{_share.Load.UsedUp(number, isPerUser: true)}");
        Loop.Plan.Retire(this);
    }

    // The result has every request of a setup, also those in the warm-up.
    private LoadMeter MeterAt(long now) => _run.IsInSetup ? Loop.Meter : Loop.MeterAt(now);

    private void TellSession(int status)
    {
        if (Session?.OnStatus(status) == true) Loop.Meter.Tell(RefusedNote);
    }

    private void EndSetup()
    {
        var now = Loop.Now;
        if (_run.MissedThinking is not null)
        {
            Session!.OnSetupFailed(new Instant(now));
            _share.Load.OnSetupFailed();
            Loop.Meter.Tell(Session.HasGivenUp ? GaveUpNote : FailedNote);
            if (Session.HasGivenUp) Loop.Plan.Retire(this);
            else Loop.Plan.Free(this);
        }
        else if (Loop.Plan.MaySend(now))
        {
            Session!.OnSetupSucceeded();
            Loop.Plan.OnSetUp(this, now);
        }
        else
        {
            Loop.Plan.Free(this);
        }
    }
}
