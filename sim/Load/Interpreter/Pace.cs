using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>When a user may begin a step, and when it may stop without one.</summary>
internal static class Pace
{
    /// <exception cref="DisagreementException">It has begun too soon or too late.</exception>
    public static void Check(UserLog user, Window begin, bool isLossless)
    {
        if (begin.To + user.Timing.EarlyMax < user.Ready.From)
            throw new DisagreementException(
                $"it was sent {user.Ready.From - begin.To} before its wait was over");
        if (isLossless && begin.From > user.Ready.To)
            throw new DisagreementException($"it began {begin.From - user.Ready.To} after its wait was over");
    }

    /// <summary>How users have hurried on after failed runs, so that a failing target got more load.
    /// </summary>
    public static IEnumerable<string> Hurries(Interpretation found)
    {
        foreach (var runs in found.Runs.GroupBy(run => run.User.Timing))
        {
            var (workflow, timing) = (runs.First().User.Workflow, runs.Key);
            if (workflow.HasRate || !workflow.ShowsEachRun || found.Unsteady.Contains(timing)) continue;
            var passed = runs.Where(run => run.Flow == Flow.Passed).ToList();
            var firstSuccess = passed.Select(run => run.End.From).Append(Instant.Never).Min();
            var closesLate = HasWebSocket(workflow);
            foreach (var (run, next) in WalkedIteration.Successive(runs))
                if (run.HasSkipped && (closesLate ? next.Begin.To : timing.Noticed(run.Free)) < firstSuccess
                    && next.Begin.To - run.Begin.From + Timing.Grain < Duration.FromSeconds(1))
                    yield return $"workflow '{workflow.Name}': no run has succeeded, but the failed one at "
                        + $"{run.Begin.To} took only {next.Begin.To - run.Begin.From}";
        }
    }

    /// <summary>The runs that began before or after the time that their workflow's pace gives.</summary>
    public static IEnumerable<string> Misses(Interpretation found)
    {
        foreach (var (run, next) in WalkedIteration.Successive(found.Runs))
        {
            var (json, timing) = (run.User.Workflow.Json, run.User.Timing);
            if (JobScript.DurationOf(json["pace"]) is not { } pace || !found.IsLossless) continue;
            var vague = Timing.Grain + timing.Stalled(run.Begin.From - Timing.Grain, run.Begin.To);
            var due = timing.Noticed(Instant.Later(run.Begin.To + pace, run.Free));
            var mayBeLate = run.Flow != Flow.Passed || json["stages"] is not null
                || HasWebSocket(run.User.Workflow);
            if (next.Begin.To - run.Begin.From + vague < pace || (!mayBeLate && next.Begin.From > due))
                yield return $"workflow '{json["name"]}' has a pace of {pace}, but the run at {run.Begin.To} "
                    + $"is followed by one at {next.Begin.To}";
        }
    }

    /// <summary>Whether the load may have ended for the user before its next step.</summary>
    public static bool MayBeCutOff(UserLog user)
    {
        var (workflow, life) = (user.Workflow, user.Timing.Life);
        // A stage with fewer users stops some of them in the middle of a run.
        if (life.IsStopped || (workflow.Json["stages"] is not null && !workflow.HasRate)) return true;
        // A late loop still begins the runs that a rate had planned before the end.
        return (user.Next is null || workflow.HasRate)
            && life.Began + workflow.LengthMin + GraceOf(user) <= user.Ready.To;
    }

    /// <summary>Whether the load has surely ended before the user's next step.</summary>
    public static bool IsOver(UserLog user) =>
        user.Workflow.Length + GraceOf(user) is { } length
        && user.Timing.Life.Began + length + Timing.Grain + user.Timing.Stalled(Instant.Zero, user.Ready.From)
            < user.Ready.From;

    // Its runs end only when the server has closed that too.
    private static bool HasWebSocket(WorkflowScript workflow) =>
        WorkflowScript.Flat(workflow.Steps).Any(step => step["webSocket"] is not null);

    private static Duration GraceOf(UserLog user) =>
        (user.IsInSetup ? null : JobScript.DurationOf(user.Workflow.Json["gracefulStop"])) ?? Duration.Zero;
}
