using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Cli.Views;

namespace Hyperscale.Det.Tests.Shell.Node.Json;

/// <summary>Results of the example jobs, without running them.</summary>
internal static class ExampleResults
{
    public const string Target = "http://127.0.0.1:43465";

    private const int Requests = 1500;

    /// <param name="errors">Of each step in each datacenter.</param>
    public static StatusJson Of(string example, int errors = 0)
    {
        var spec = LocalJob.Open(Path.Combine(Examples.Directory, example))
            .Read(Target, JobPictures.Plain(TextWriter.Null));
        List<WorkflowResult> results =
        [
            .. spec.Workflows.Select((workflow, i) => new WorkflowResult(
                i, 1, "worker-1",
                new AttemptOutcome(AttemptState.Completed, "", 0, Stats(workflow, errors), default))),
        ];
        var outcome = new SlotOutcome(SlotState.Completed, "", results);
        return JobJson.Full(JobSamples.Status(JobState.Completed, 9) with
        {
            Spec = spec,
            Slots = [new(0, "dc-a", SlotPhase.Reported, "", outcome, []),
                new(1, "dc-b", SlotPhase.Reported, "", outcome, [])],
        });
    }

    public static StatusJson With(this StatusJson status, Func<ReportJson, ReportJson> change) =>
        status with { Report = change(status.Report!) };

    private static AttemptStats Stats(WorkflowSpec workflow, int errors)
    {
        var steps = workflow.Scenario!.Steps;
        return new AttemptStats(
            Requests * steps.Count, errors * steps.Count, 0, 0, Latency((Requests - errors) * steps.Count),
            errors == 0 ? [] : [new ErrorCount("status 503", errors * steps.Count)])
        {
            Ran = workflow.Duration,
            Steps =
            [
                .. steps.Select(step =>
                    new StepStats(step.Name, Requests, errors, 0, Latency(Requests), LatencyHistogram.Empty)),
            ],
            Checks =
            [
                .. from step in steps
                   from check in step.Checks
                   select new CheckCount(step.Name, check.Name, Requests - errors, errors),
            ],
            Failures = [.. steps.Where(_ => errors > 0).Select(step => Sample(step.Name))],
        };
    }

    private static FailureSample Sample(string step) =>
        new(step, "status 503", Duration.FromSeconds(1), $"GET {Target}/")
        {
            Status = 503,
            Body = string.Concat(Enumerable.Repeat("try again later ", 20)),
            Expected = "status 200 to 399",
            Actual = "status 503",
        };

    private static LatencyHistogram Latency(long count) => LatencyHistogram.From([(10_000, count)]);
}
