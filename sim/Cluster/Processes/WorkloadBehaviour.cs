using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster.Processes;

public enum WorkloadFate : byte { Completes, Fails, Hangs, DoesNotStart }

/// <summary>What a workload does without interference. Depends only on the seed and the attempt.</summary>
/// <param name="Length">Time until it ends by itself. A hanging workload never gets there.</param>
/// <param name="IsStubborn">Whether it ignores SIGTERM.</param>
/// <param name="RequestsPerSecond">Its constant request rate.</param>
public sealed record WorkloadBehaviour(
    WorkloadFate Fate,
    Duration Length,
    bool IsStubborn,
    long RequestsPerSecond)
{
    private static readonly Duration Overrun = Duration.FromMilliseconds(200);

    public static WorkloadBehaviour Of(
        ulong seed, AttemptKey attempt, WorkflowSpec workflow, WorkloadOptions options, bool isHealed)
    {
        var key = new Fingerprint();
        attempt.AddTo(ref key);
        var rng = Rng.Stream(seed, "workload", "", key.Value);
        var draw = rng.Below(1000);
        var fate = WorkloadFate.Completes;
        if (!isHealed)
        {
            if (draw < options.FailPerThousand) fate = WorkloadFate.Fails;
            else if (draw < options.FailPerThousand + options.HangPerThousand) fate = WorkloadFate.Hangs;
            else if (draw >= 1000 - options.NoStartPerThousand) fate = WorkloadFate.DoesNotStart;
        }

        var full = workflow.Duration + rng.Between(Duration.Zero, Overrun);
        var length = fate switch
        {
            WorkloadFate.Fails => rng.Between(Duration.Zero, workflow.Duration),
            WorkloadFate.DoesNotStart => Duration.FromMilliseconds(1),
            WorkloadFate.Hangs => new Duration(long.MaxValue / 4),
            WorkloadFate.Completes => full,
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {fate}"),
        };
        return new WorkloadBehaviour(
            fate,
            length,
            rng.Chance(options.StubbornPerThousand, 1000),
            rng.Between(1, options.RequestsPerSecondMax));
    }

    /// <summary>How many requests it has sent after this time.</summary>
    public long RequestsAfter(Duration elapsed) =>
        Fate == WorkloadFate.DoesNotStart ? 0 : RequestsPerSecond * elapsed.Milliseconds / 1000;
}
