using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

/// <summary>A job of 90 seconds with numbers for its first six. Each of its ten steps gets 5 requests a
/// second, and each is slower than the one before.</summary>
internal static class ShopJob
{
    public const string Markup = "<img src=x onerror=alert(1)>";
    public const string SlowestTrace = "4bf92f3577b34da6a3ce929d0e0e4736";
    public const string FailedTrace = "0af7651916cd43dd8448eb211c80319c";

    /// <summary>In the middle of an interval of the steps, which lasts 4 seconds.</summary>
    public static readonly WallTime Began = new(1_700_000_002_000);

    private static readonly string[] Steps = [.. Enumerable.Range(1, 9).Select(i => $"step {i}"), Markup];

    public static JobStatus Waiting() => Job(JobState.Accepted, 1, []);

    public static JobStatus Running(long revision, long orders) => Job(
        JobState.Running, revision,
        [
            new SlotStatus(0, "dc-a", SlotPhase.Running, "", null,
                [new WorkflowProgress(0, WorkflowPhase.Running, "worker", Live(orders))]),
        ]);

    /// <summary>Its worker was lost after the six seconds, with four iterations under way.</summary>
    public static JobStatus Retrying(long revision)
    {
        var stats = Live(orders: 7);
        var lost = new AttemptOutcome(AttemptState.Lost, "", null, stats, default);
        var progress = new WorkflowProgress(0, WorkflowPhase.Retrying, "worker", stats)
        {
            Attempt = 1,
            Spans = AttemptSpan.List([], "worker", lost, AttemptStats.None),
        };
        return Job(JobState.Running, revision, [new(0, "dc-a", SlotPhase.Running, "", null, [progress])]);
    }

    public static JobStatus Ended()
    {
        var attempt = new AttemptOutcome(AttemptState.Completed, "completed", 0, Stats(orders: 7), default);
        var outcome = new SlotOutcome(SlotState.Completed, "", [new WorkflowResult(0, 1, "worker", attempt)]);
        return Job(JobState.Completed, 9, [new SlotStatus(0, "dc-a", SlotPhase.Reported, "", outcome, [])]);
    }

    private static JobStatus Job(JobState state, long revision, SlotStatus[] slots)
    {
        var file = """
            { "name": "shop", "workflows": [{ "name": "buy", "kind": "http", "duration": "90s", "rate": 8,
              "steps": [{ "name": "step 1", "url": "https://shop.test/" }] }] }
            """u8;
        var spec = JobSpecReader.Read(file.ToArray(), null, [])!;
        return JobSamples.Status(state, revision) with { Spec = spec, Slots = slots, Since = Began };
    }

    private static AttemptStats Live(long orders) => Stats(orders) with
    {
        Ran = Duration.FromSeconds(6),
        Iterations = new IterationStats(Completed: 26, Running: 4),
    };

    private static AttemptStats Stats(long orders) => AttemptStats.None with
    {
        Requests = 300,
        Errors = 3,
        ErrorKinds = [new ErrorCount("status 429", 1), new ErrorCount("status 503", 2)],
        Succeeded = Latencies(2, 297),
        Began = Began,
        Timeline = Enumerable.Range(0, 6)
            .Select(i => Timeline.Of(
                (Began.UnixMilliseconds / 1000) + i,
                new TimelineInterval(50, i == 0 ? 3 : 0, 0, 0, Latencies(2, 50)) { Runs = 5 }))
            .Aggregate((sum, second) => sum.Merge(second))
            .WithErrorKinds([new("status 429", [1, 0, 0, 0, 0, 0]), new("status 503", [2, 0, 0, 0, 0, 0])])!,
        Steps = [.. Steps.Select(Step)],
        Checks = [new CheckCount("step 1", "has items", 27, 3), new CheckCount("", "of no step", 30, 0)],
        Metrics = [new ScriptMetric("orders", orders * 1000, Latencies(1, orders))],
        Slowest = [new TracedRequest(Markup, Duration.FromSeconds(2), Duration.Zero, SlowestTrace)],
        Failures =
        [
            new FailureSample("step 1", "status 429", Duration.Zero, "GET https://shop.test/"),
            new FailureSample("step 1", "status 503", Duration.Zero, "GET https://shop.test/")
            {
                RequestHeaders = $"traceparent: 00-{FailedTrace}-b7ad6b7169203331-01",
            },
        ],
    };

    private static StepStats Step(string name, int index)
    {
        var latencies = Latencies(index + 1, 30);
        Assert.True(Timeline.TryCreate(
            4, Began.UnixMilliseconds / 4000, [new(10, 0, 0, 0, latencies), new(20, 0, 0, 0, latencies)],
            out var timeline));
        var traffic = new TrafficStats(30, 1, 0, [new(Phase.Waiting, latencies)], [new(302, 10)]);
        return new StepStats(name, 30, 0, 0, latencies, LatencyHistogram.Empty)
        {
            Timeline = timeline,
            Traffic = traffic with { Spans = [new PhaseStats(Phase.WithRedirects, Latencies(4, 20))] },
        };
    }

    private static LatencyHistogram Latencies(long milliseconds, long count) =>
        LatencyHistogram.From([(milliseconds * 1000, count)]);
}
