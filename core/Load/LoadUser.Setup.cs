using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;

namespace Hyperscale.Det.Load;

/// <summary>The steps that a user sends before its first run, and again when its session ends.</summary>
public sealed partial class LoadUser
{
    /// <summary>Null if its workflow has no setup.</summary>
    internal UserSession? Session { get; }

    /// <summary>Whether its request under way, or the last one, belongs to its setup.</summary>
    internal bool IsInSetup => _iteration.IsInSetup;

    /// <summary>It sends nothing before this instant.</summary>
    internal Instant NotBefore => Session?.NotBefore ?? Instant.Zero;

    /// <summary>When its last setup began.</summary>
    internal Instant SetupBegan => Session?.Began ?? Instant.Zero;

    internal bool IsTroubled => Session?.IsTroubled == true;

    /// <summary>Whether it has gone through a setup that still holds.</summary>
    internal bool HasSession => Session?.NeedsSetup(_load.Now) == false;

    internal bool NeedsSetup => Session?.NeedsSetup(_load.Now) == true;

    /// <summary>Sends the steps of the setup. Its plan hears <see cref="ILoadPlan.OnSetUp"/> if they succeed.
    /// </summary>
    internal void SetUp()
    {
        // A login page can answer differently to the cookies of an old session.
        (_meter, _isNewVisitor) = (_load.Meter, true);
        _timer.Begin(null);
        Session!.OnSetupBegan(_load.Now);
        var number = IterationNumber.OfSetup(_numberInJob, _runs);
        if (_iteration.BeginSetup(number, _load.Load.RowOf))
        {
            GoOn();
            return;
        }

        _meter.Note(_load.Load.NoRowFor(number, isPerUser: true));
        Plan.Retire(this);
    }

    // The result has every request of a setup, also those in the warm-up.
    internal LoadMeter MeterAt(Instant at) => IsInSetup ? _load.Meter : _load.MeterAt(at);

    internal void TellSession(int status)
    {
        if (Session?.OnStatus(status) == true) _load.Meter.Tell(UserSession.RefusedNote);
    }

    private void EndSetup()
    {
        if (_iteration.MissedThinking is not null)
        {
            Session!.OnSetupFailed(_load.Now);
            _load.HasSetupFailed = true;
            _load.Meter.Tell(Session.FailureNote);
            if (Session.HasGivenUp) Plan.Retire(this);
            else Plan.Free(this);
        }
        else if (Plan.MaySend(_load.Now))
        {
            Session!.OnSetupSucceeded();
            Plan.OnSetUp(this);
        }
        else
        {
            Plan.Free(this);
        }
    }
}
