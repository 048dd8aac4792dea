using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Json;

/// <summary>Jobs whose requests all failed, with samples of them.</summary>
internal static class FailedJobs
{
    /// <summary>A sample with this in every text.</summary>
    public static FailureSample Everywhere(string text) => new(text, text, Duration.Zero, text)
    {
        RequestHeaders = text,
        Status = 500,
        Headers = text,
        Body = text,
        Expected = text,
        Actual = text,
    };

    public static StatusJson Ended(params FailureSample[] samples)
    {
        var attempt = new AttemptOutcome(AttemptState.Completed, "completed", 0, Stats(samples), default);
        var outcome = new SlotOutcome(SlotState.Completed, "", [new WorkflowResult(0, 1, "worker", attempt)]);
        return Job(JobState.Completed, new SlotStatus(0, "dc-a", SlotPhase.Reported, "", outcome, []));
    }

    /// <summary>Each sample is of another datacenter.</summary>
    public static StatusJson Running(params FailureSample[] samples) => Job(
        JobState.Running,
        [
            .. samples.Select((sample, slot) => new SlotStatus(
                slot, $"dc-{slot}", SlotPhase.Running, "", null,
                [new WorkflowProgress(0, WorkflowPhase.Running, "worker", Stats([sample]))])),
        ]);

    private static AttemptStats Stats(FailureSample[] samples) =>
        AttemptStats.None with { Requests = 30, Errors = 30, Failures = samples };

    private static StatusJson Job(JobState state, params SlotStatus[] slots)
    {
        var file = """
            { "name": "shop", "workflows": [{ "name": "buy", "kind": "http", "duration": "1s", "vus": 1,
              "steps": [{ "name": "login", "url": "http://h/" }, { "name": "cart", "url": "http://h/" }] }] }
            """u8;
        var spec = JobSpecReader.Read(file.ToArray(), null, [])!;
        return JobJson.Full(JobSamples.Status(state, 9) with { Spec = spec, Slots = slots });
    }
}
