using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs;

/// <summary>The job as it is compared with an earlier one of the same idempotency key.</summary>
/// <remarks>It leaves out what only a command or a gate adds. A gate of 0.11.1 may get the repeat, so it also
/// leaves out what that release does not hash: the types of values.</remarks>
public static class ComparedJob
{
    public static JobSpec Of(JobSpec job)
    {
        job = JobSecrets.Erased(job);
        return job with
        {
            Submitter = null,
            Baseline = [],
            DefaultErrorRate = null,
            Datacenters = job.Datacenters with { RoundsUsers = false },
            Workflows = [.. job.Workflows.Select(workflow => Of(workflow) with { IsFromSharedGate = false })],
            Before = job.Before is null ? null : Of(job.Before),
            After = job.After is null ? null : Of(job.After),
        };
    }

    private static WorkflowSpec Of(WorkflowSpec workflow) => workflow switch
    {
        { Tool: { NeedsValues: false } tool } => workflow with { Tool = tool with { Values = [] } },
        { Scenario: { } scenario } => workflow with
        {
            Scenario = scenario with
            {
                Variables = [.. scenario.Variables.Select(variable => variable.Untyped())],
                Steps = [.. scenario.Steps.Select(Of)],
            },
        },
        _ => workflow,
    };

    private static StepSpec Of(StepSpec step) => step with
    {
        Checks = [.. step.Checks.Select(check => check with { Test = Of(check.Test)! })],
        WebSocket = step.WebSocket is { } socket ? socket with { Awaits = Of(socket.Awaits) } : null,
        Stream = step.Stream is { } stream ? stream with { Until = Of(stream.Until) } : null,
    };

    private static ResponseTest? Of(ResponseTest? test) =>
        test is ResponseTest.Value value ? value with { IsNumber = false } : test;
}
