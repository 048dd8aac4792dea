using Hyperscale.Det.Shell.Generator.Loop;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>One user makes one run, after its setup.</summary>
internal sealed class OncePlan(LoadLoop loop) : ILoadPlan
{
    private bool _hasBegun;

    public bool IsOver { get; private set; }

    public long Start(long now)
    {
        if (_hasBegun || IsOver) return long.MaxValue;
        _hasBegun = true;
        var user = loop.AddUser();
        if (user.IfNeedsSetup(now) is { } session) session.SetUp(now);
        else user.Begin(now, loop.Meter);
        return long.MaxValue;
    }

    public bool MaySend(long now) => !IsOver;

    public void Free(LoadUser user) => Stop();

    public void OnSetUp(LoadUser user, long now) => user.Begin(now, loop.Meter);

    public void Retire(LoadUser user) => Stop();

    public void Delay(LoadUser user, long pause, bool hasMissedSteps = false) => Stop();

    public void Refuse(LoadUser user, string limit)
    {
        loop.Meter.Refuse(limit, 1);
        Stop();
    }

    public void Dismiss(LoadUser user, string reason) => Refuse(user, reason);

    public void Stop() => IsOver = true;
}
