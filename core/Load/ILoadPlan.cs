using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>Says when the users of one machine begin.</summary>
internal interface ILoadPlan
{
    /// <summary>Whether it sends nothing more.</summary>
    bool IsOver { get; }

    /// <summary>How many users are in a run or a setup.</summary>
    int BusyUsers { get; }

    /// <summary>Since when a user has needed only a <see cref="Start"/> to begin again.</summary>
    Instant ReadySince => Instant.Never;

    /// <summary>Begins the next run if one is due, and says when it wants to be asked again.</summary>
    (Instant Next, TickVerdict Verdict) Start(Instant now);

    /// <summary>Whether a user may go on with another request.</summary>
    bool MaySend(Instant now);

    /// <summary>The user is done; it is used again by the next <see cref="Start"/>.</summary>
    void Free(LoadUser user);

    /// <summary>The user's setup has succeeded, so a run can follow.</summary>
    void OnSetUp(LoadUser user);

    /// <summary>The user can never begin a run. Others go on.</summary>
    void Retire(LoadUser user);

    /// <summary>The user's run has failed or was empty. Where the end of a run begins the next one, the user
    /// waits, so that it makes no more load than one whose runs succeed.</summary>
    /// <param name="pause">The least that it waits.</param>
    /// <param name="hasMissedSteps">Whether it has failed before its last step.</param>
    void Delay(LoadUser user, Duration pause, bool hasMissedSteps);

    /// <summary>A request was never sent, because the host may have no further connection; it is for the plan
    /// to record the limit.</summary>
    void Refuse(LoadUser user, string limit);

    /// <summary>The user has nothing left to send, and neither has any other one of the machine. Once those
    /// who are on their way have ended, the load is over.</summary>
    void Dismiss(LoadUser user, string reason);

    /// <summary>Sends nothing more.</summary>
    void Stop();
}
