using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Series;
using Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

internal static class LoadSamples
{
    /// <summary>A running job with 3 requests of 4 ms and 1 error of 1.9 s.</summary>
    public static ShownLoads Shown(string name)
    {
        var spec = new YamlJob("{ name: pay, url: @/ }").Read([])! with { Name = name };
        var step = new StepStats(
            "pay", 4, 1, 0, LatencyHistogram.From([(4000, 3)]), LatencyHistogram.From([(1_900_000, 1)]));
        var stats = new AttemptStats(4, 1, 2, 0, LatencyHistogram.Empty, [])
        {
            Users = 7,
            Steps = [step],
            Groups = [step with { Name = "pay with assets" }],
            Apart = [new NonLoadStats(StepRole.Assets, [step], [], [])],
        };
        var slot = new SlotStatus(
            0, "east", SlotPhase.Running, "", null, [new(0, WorkflowPhase.Running, "worker", stats)]);
        var job = new JobStatus(new JobId(1, 2), spec, JobState.Running, "", 0, new(1000), null, [slot]);
        return new(new WallTime(5000), [job], 0);
    }
}
