using Hyperscale.Det.Shell.Generator.Loop;

namespace Hyperscale.Det.Tests.Shell.Generator;

/// <summary>Lets a test act on the loop's thread while a plan runs.</summary>
internal sealed class WatchedPlan(ILoadPlan plan) : ILoadPlan
{
    /// <summary>Is called when the plan has sent what is due.</summary>
    public Action<ILoadPlan>? OnTurn { get; init; }

    /// <summary>Is called when a run has succeeded, before the next one can begin.</summary>
    public Action? OnFree { get; init; }

    public bool IsOver => plan.IsOver;

    /// <summary>Keeps the loop from going on until something has happened.</summary>
    public static void HoldUntil(Func<bool> condition) =>
        Assert.True(SpinWait.SpinUntil(condition, TimeSpan.FromSeconds(20)));

    public long Start(long now)
    {
        var next = plan.Start(now);
        OnTurn?.Invoke(plan);
        return next;
    }

    public bool MaySend(long now) => plan.MaySend(now);

    public void Free(LoadUser user)
    {
        OnFree?.Invoke();
        plan.Free(user);
    }

    public void OnSetUp(LoadUser user, long now) => plan.OnSetUp(user, now);

    public void Retire(LoadUser user) => plan.Retire(user);

    public void Delay(LoadUser user, long pause, bool hasMissedSteps = false) =>
        plan.Delay(user, pause, hasMissedSteps);

    public void Refuse(LoadUser user, string limit) => plan.Refuse(user, limit);

    public void Dismiss(LoadUser user, string reason) => plan.Dismiss(user, reason);

    public void Stop() => plan.Stop();
}
