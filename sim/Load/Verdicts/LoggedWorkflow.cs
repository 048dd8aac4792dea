using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Verdicts;

/// <summary>What the targets' log has of one workflow, from all its workers and datacenters.</summary>
internal sealed class LoggedWorkflow
{
    private LoggedWorkflow(WorkflowSpec spec, LoadOutcome outcome)
    {
        Spec = spec;
        var all = spec.Scenario?.Steps ?? [];
        Steps = [.. all.Where(step => !step.IsSetup)];
        var lines =
            from wire in outcome.Wire.Requests
            let line = wire.Logged
            // Assets count apart, and have the headers of their page.
            where line is not null && !line.Request.Target.StartsWith("/asset/", StringComparison.Ordinal)
            let life = outcome.Generators[line.Generator]
            where life.Workflow == spec.Name
            let name = line.Request.Header(LoadJob.StepHeader)!.Split('/').ElementAtOrDefault(1)
            let step = name is null ? all.SingleOrDefault() : all.First(one => one.Name == name)
            select new LoggedStep(line, step, line.Sent - life.Began, spec.Http!)
            {
                Waited = WaitOf(wire),
            };
        var parts = lines.ToLookup(line => line.Step?.IsSetup == true);
        (Setups, Load) = ([.. parts[true]], [.. parts[false]]);
    }

    public WorkflowSpec Spec { get; }

    /// <summary>Without the setup. Empty for a plain request.</summary>
    public List<StepSpec> Steps { get; }

    public List<LoggedStep> Setups { get; }

    /// <summary>With the requests of the warm-up.</summary>
    public List<LoggedStep> Load { get; }

    /// <summary>Whether each line counts in the result, and each request of the result that a server took
    /// has a line. Messages of WebSockets have none.</summary>
    public bool IsLineByLine => Spec.WarmUp is null && Steps.TrueForAll(step => step.WebSocket is null);

    public static List<LoggedWorkflow> In(LoadOutcome outcome) =>
    [
        .. outcome.Spec.Workflows.Where(workflow => workflow.Part.Index == 0)
            .Select(workflow => new LoggedWorkflow(workflow, outcome)),
    ];

    // Only for a request that the server has neither answered nor ended, so it has timed out.
    private static Duration WaitOf(WireRequest wire) =>
        wire is { Fate: Fate.Taken, Connection.EndedByServer: null, Left: { } left }
            ? left.At - wire.Sent.At
            : Duration.Zero;
}

/// <summary>A line of the log, and what it proves about its request.</summary>
/// <param name="Step">Null for a plain request.</param>
/// <param name="At">Since its generator began.</param>
/// <param name="Plain">The plain request of the workflow.</param>
internal sealed record LoggedStep(LoggedRequest Line, StepSpec? Step, Duration At, HttpSpec Plain)
{
    public (int Generator, string? Number) User => (Line.Generator, Line.Request.Header(JobHeaders.User));

    /// <summary>A redirect may have been followed. Then only a later answer was judged.</summary>
    public bool MayBeFollowed => Line.Response?.Status / 100 == 3 && Step?.Request.Redirects > 0;

    /// <summary>False also if it may have failed by a rule about its body.</summary>
    public bool HasFailed =>
        IsUnanswered || (IsWhole && !MayBeFollowed && !IsExpected(Line.Response!.Status));

    /// <summary>Its latency was no shorter.</summary>
    public Duration LatencyMin => Duration.Shorter(
        IsUnanswered ? Waited : IsWhole ? Line.Answered!.Value - Line.Sent : Duration.Zero, Timeout);

    /// <summary>From its sending until its generator gave it up; zero if that is not known.</summary>
    public Duration Waited { get; init; }

    // A user may leave a stream or a WebSocket before its end.
    private bool NeedsEnd => Step is null or { Stream: null, WebSocket: null };

    private bool IsWhole => NeedsEnd && Line.Answered is not null;

    private bool IsUnanswered => NeedsEnd && Line.Answered is null;

    private Duration Timeout => Step?.Request.Timeout ?? Plain.Timeout;

    public bool HasFailedAt(CheckSpec check) => IsUnanswered
        || (IsWhole && check.Test is ResponseTest.Status test
            && test.Allowed.Contains(Line.Response!.Status) == test.IsNegated);

    private bool IsExpected(int status) => (Step?.Request.Expect ?? Plain.Expect) is { Count: > 0 } expected
        ? expected.Contains(status)
        : status is >= 200 and < 400
            || Step?.Checks.Any(
                check => check.Test is ResponseTest.Status one && one.Allowed.Contains(status))
                == true;
}
