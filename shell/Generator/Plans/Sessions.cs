using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Generator.Loop;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>What plans ask about the setup of a user, who may have none.</summary>
internal static class Sessions
{
    /// <summary>The user sends nothing before this instant.</summary>
    public static long NotBefore(this LoadUser user) =>
        (user as ISessionUser)?.Session?.NotBefore.Nanoseconds ?? 0;

    public static bool IsTroubled(this LoadUser user) => user is ISessionUser { Session.IsTroubled: true };

    /// <summary>When the user's last setup began.</summary>
    public static long SetupBegan(this LoadUser user) =>
        (user as ISessionUser)?.Session?.Began.Nanoseconds ?? 0;

    /// <summary>Whether the user has gone through a setup that still holds.</summary>
    public static bool HasSession(this LoadUser user, long now) =>
        user is ISessionUser { Session: { } session } && !session.NeedsSetup(new Instant(now));

    /// <summary>Null if the user can begin a run at once.</summary>
    public static ISessionUser? IfNeedsSetup(this LoadUser user, long now) =>
        user is ISessionUser one && one.Session?.NeedsSetup(new Instant(now)) == true ? one : null;
}
