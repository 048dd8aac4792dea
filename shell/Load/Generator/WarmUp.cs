using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Rehearsals;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>Runs the job's own load on a listener of ours before the clock starts, so that no measured
/// request waits for code to be loaded or compiled. A job pays only for what it uses.</summary>
/// <remarks>Nothing reaches the target: every look-up of these loads gives the listener's address.
/// Some work still happens after the clock has started: the look-up of the target's name, the runtime's
/// second compilation of busy methods, and code that only the real target reaches. Only loads with checks,
/// extracts, conditions or choices rehearse a failed step, because that makes the start slower. A job that
/// follows redirects counts as a job with TLS.</remarks>
internal static class WarmUp
{
    // Only a machine that is very busy takes so long; the load starts less warm there.
    private static readonly Duration Limit = Duration.FromSeconds(2);
    private static readonly Duration Brief = Duration.FromMilliseconds(1);
    private static readonly RequestRate Rate = RequestRate.PerSecond(4000);

    // The second run finds a connection and cookies.
    private const int Runs = 2;

    /// <param name="job">An order that <see cref="HttpLoad"/> has accepted.</param>
    /// <param name="onReport">Gets the numbers of the warm-up's loads.</param>
    public static async Task RunAsync(HttpLoadConfig job, Action<WorkloadReport>? onReport = null)
    {
        using var listener = new OwnListener(isGuarded: job.AllowedTargets is not null);
        var passes = job.Workflow.Scenario is null
            ? OfRequest(job.Workflow, listener)
            : OfSteps(job.Workflow, job.ToScenario(), listener);
        foreach (var (pass, standIn) in passes)
        {
            var config = job with { Workflow = pass, Datacenter = 0 };
            var once = pass.IsOnce && standIn.Scenario is { } steps ? new BeforeAfterIteration(steps) : null;
            Action<SeenRequest>? onEach = pass.IsOnce ? seen => once?.Take(seen) : null;
            if (!HttpLoad.TryCreate(config, listener.Host, out var load, out var fault, onEach, standIn))
                throw new InvalidOperationException(fault);
            using (load)
            {
                var reports = new LoadReports(load, once, onReport ?? (report => report.ToLine()));
                await reports.RunAsync(
                    new WorkloadLease(WorkloadLease.Endless), new(), CancellationToken.None);
                reports.Report();
            }
        }
    }

    private static List<Pass> OfRequest(WorkflowSpec job, OwnListener listener)
    {
        var server = OwnSteps.ServerLike(job.Http!.Url);
        // The bytes of the job's request are made once, before the clock starts.
        var http = new HttpSpec(
            job.Http.Method, server + OwnResponse.Plain, [], null, job.Http.Expect is [] ? [] : [200], Limit);
        return PassesOf(job with { Http = http }, null, OwnSteps.IsTls(server), listener);
    }

    private static List<Pass> OfSteps(WorkflowSpec job, ScenarioSpec scenario, OwnListener listener)
    {
        var steps = new OwnSteps(scenario, Limit);
        var passes = PassesOf(job, steps.All(), steps.MayUseTls, listener);
        var (config, standIn) = passes[0];
        // The server may choose the older version.
        if (scenario.Version == HttpVersion.Auto && steps.MayUseTls)
        {
            var older = steps.All() with { Version = HttpVersion.Http11 };
            passes.Add(new(config, standIn with { Scenario = older }));
        }

        // Between the requests of a single user, nobody waits for the compiler.
        if (!job.IsOnce && steps.HasDecisions)
            passes.Add(new(config with { Iterations = 1 }, standIn with { Scenario = steps.Failing() }));
        return passes;
    }

    private static List<Pass> PassesOf(
        WorkflowSpec job, ScenarioSpec? steps, bool isTls, OwnListener listener)
    {
        var tls = isTls ? OwnTls.Trusting(steps?.Tls?.IsUnchecked == true) : TlsSettings.Default;
        var (config, standIn) = (Counted(job), new StandIn(steps, tls, listener.LookUp));
        List<Pass> passes = [new(config, standIn)];
        if (!job.IsOnce) passes.Add(new(Timed(job), standIn));
        if (!isTls || steps?.Tls is not null) return passes;
        // It refuses our certificate, after the first search among the system's roots.
        passes.Add(new(config with { Iterations = 1 }, standIn with { Tls = TlsSettings.Default.Load() }));
        return passes;
    }

    private static WorkflowSpec Counted(WorkflowSpec job) => new(
        job.Name, job.Kind, job.Cores, Limit, Limit, job.Vus is null ? null : 1,
        job.Rate is null ? null : Rate, [], job.Http, null, null)
    {
        Scenario = job.Scenario,
        IsOnce = job.IsOnce,
        KeepsFailures = job.KeepsFailures,
        Ramp = job.Ramp is null ? null : new Duration(1),
        MaxVus = 1,
        Iterations = Runs,
    };

    // It ends by the time, with the job's kind of curve.
    private static WorkflowSpec Timed(WorkflowSpec job) => Counted(job) with
    {
        Duration = Brief,
        Iterations = null,
        Stages = job.Stages is [] ? [] : [new LoadStage(Brief, job.Vus is null ? Rate.Thousandths : 1)],
    };

    private sealed record Pass(WorkflowSpec Order, StandIn StandIn);
}
