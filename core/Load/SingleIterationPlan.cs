using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>One user makes one iteration, after its setup.</summary>
internal sealed class SingleIterationPlan(LoadMachine load) : ILoadPlan
{
    private bool _hasBegun;

    public bool IsOver { get; private set; }

    public int BusyUsers => _hasBegun && !IsOver ? 1 : 0;

    public (Instant Next, TickVerdict Verdict) Start(Instant now)
    {
        if (!_hasBegun && !IsOver)
        {
            _hasBegun = true;
            var user = load.AddUser();
            if (user.NeedsSetup) user.SetUp();
            else user.Begin(load.Meter);
        }

        return (Instant.Never, TickVerdict.Done);
    }

    public bool MaySend(Instant now) => !IsOver;

    public void Free(LoadUser user) => Stop();

    public void OnSetUp(LoadUser user) => user.Begin(load.Meter);

    public void Retire(LoadUser user) => Stop();

    public void Delay(LoadUser user, Duration pause, bool hasMissedSteps) => Stop();

    public void Refuse(LoadUser user, string limit)
    {
        load.Meter.Refuse(limit, 1, load.Now);
        Stop();
    }

    public void Dismiss(LoadUser user, string reason) => Refuse(user, reason);

    public void Stop() => IsOver = true;
}
