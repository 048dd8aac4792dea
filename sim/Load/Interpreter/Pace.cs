using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>When a user may begin a step, and when it may stop without one.</summary>
internal static class Pace
{
    /// <exception cref="DisagreementException">It has begun too soon or too late.</exception>
    public static void Check(UserLog user, Window begin, bool isLossless)
    {
        if (begin.To < user.Ready.From)
            throw new DisagreementException(
                $"it was sent {user.Ready.From - begin.To} before its wait was over");
        if (isLossless && begin.From > user.Ready.To)
            throw new DisagreementException($"it began {begin.From - user.Ready.To} after its wait was over");
    }

    /// <summary>Whether the load may have ended for the user before its next step.</summary>
    public static bool MayBeCutOff(UserLog user)
    {
        var (workflow, life) = (user.Workflow, user.Timing.Life);
        // A stage with fewer users stops some of them in the middle of a run.
        if (life.IsStopped || (workflow.Json["stages"] is not null && !workflow.HasRate)) return true;
        // A late loop still begins the runs that a rate had planned before the end.
        return (user.Next is null || workflow.HasRate) && life.Began + workflow.Length <= user.Ready.To;
    }

    /// <summary>Whether the load has surely ended before the user's next step.</summary>
    public static bool IsOver(UserLog user) =>
        user.Workflow.Length is { } length
        && user.Timing.Life.Began + length + Timing.Grain + user.Timing.Stalled(Instant.Zero, user.Ready.From)
            < user.Ready.From;
}
