using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>For how long a workflow will probably use its cores. With <c>iterations</c>, its duration is only
/// a limit, and often ten minutes too long.</summary>
public static class ExpectedDuration
{
    /// <summary>Before it runs, only a rate or a pace tells when its last iteration begins.</summary>
    public static Duration Of(WorkflowSpec workflow)
    {
        if (workflow is not { Iterations: { } all, Stages: [] }) return workflow.Duration;
        var nanoseconds = workflow switch
        {
            { Rate.Thousandths: > 0 and var rate } => (Int128)all * 1_000_000_000_000 / rate,
            { Pace: { } pace, Vus: > 0 and var users } =>
                ((Int128)pace.Nanoseconds * ((all + users - 1) / users)) + (workflow.Ramp?.Nanoseconds ?? 0),
            _ => Int128.MaxValue,
        };
        return Limit(workflow, nanoseconds);
    }

    /// <summary>While it runs, the other iterations will take as long as those that have ended.</summary>
    /// <param name="ended">Iterations of its worker.</param>
    public static Duration Of(WorkflowSpec workflow, Duration ran, long ended, long running = 0)
    {
        var planned = Of(workflow);
        if (workflow.Iterations is not { } all || ended == 0) return planned;
        var (own, begun) = (workflow.OwnOf(all), ended + running);
        if (workflow is not { Rate: not null, Stages: [] }) return Extrapolate(ended);
        // Iterations of a rate begin on time, however slowly the first ones end, unless it lacks users.
        return ran > planned && begun < own ? Extrapolate(begun) : planned;

        Duration Extrapolate(long done) => Limit(workflow, (Int128)ran.Nanoseconds * own / done);
    }

    private static Duration Limit(WorkflowSpec workflow, Int128 nanoseconds) =>
        new((long)Int128.Min(nanoseconds, workflow.Duration.Nanoseconds));
}
