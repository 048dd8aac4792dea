using System.Text;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Rehearsals;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator;

/// <summary>Runs the job's own load on a listener of ours before the clock starts, so that no measured
/// request waits for code to be loaded or compiled. A job pays only for what it uses.</summary>
/// <remarks>Nothing reaches the target: every look-up of these loads gives the listener's address.</remarks>
internal static class WarmUp
{
    // Only a machine that is very busy takes so long; the load starts less warm there.
    private const long LimitNanoseconds = 2_000_000_000;
    private const long BriefNanoseconds = 1_000_000;
    private const long RateMillis = 4_000_000;

    // The second run finds a connection and cookies.
    private const int Runs = 2;

    /// <param name="job">An order that <see cref="HttpLoad"/> has accepted.</param>
    /// <param name="onReport">Gets the numbers of the warm-up's loads.</param>
    public static async Task RunAsync(HttpOrder job, Action<WorkloadReport>? onReport = null)
    {
        using var listener = new OwnListener(isGuarded: job.AllowedTargets is not null);
        var passes = job.Scenario is { } text ? OfSteps(job, text, listener) : OfRequest(job, listener);
        foreach (var (order, standIn) in passes)
        {
            var once = order.IsOnce && standIn.Scenario is { } steps ? new OnceRun(steps) : null;
            Action<SeenRequest>? onEach = order.IsOnce ? seen => once?.Take(seen) : null;
            if (!HttpLoad.TryCreate(order, listener.Host, out var load, out var fault, onEach, standIn))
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

    private static List<Pass> OfRequest(HttpOrder job, OwnListener listener)
    {
        var server = OwnSteps.ServerLike(job.Url);
        // The bytes of the job's request are made once, before the clock starts.
        var order = job with
        {
            Url = server + OwnAnswer.Plain,
            Headers = [],
            Body = null,
            Expect = job.Expect.Count == 0 ? [] : [200],
        };
        return PassesOf(order, null, OwnSteps.IsTls(server), listener);
    }

    private static List<Pass> OfSteps(HttpOrder job, string text, OwnListener listener)
    {
        var scenario = ScenarioText.Read(Encoding.UTF8.GetBytes(text), out var fault)
            ?? throw new InvalidOperationException(fault);
        var steps = new OwnSteps(GivenValue.Fill(scenario, job.Given), new Duration(LimitNanoseconds));
        var passes = PassesOf(job with { Given = [] }, steps.All(), steps.MayUseTls, listener);
        var (order, standIn) = passes[0];
        // The server may choose the older version.
        if (scenario.Version == HttpVersion.Auto && steps.MayUseTls)
        {
            var older = steps.All() with { Version = HttpVersion.Http11 };
            passes.Add(new(order, standIn with { Scenario = older }));
        }

        // Between the requests of a single user, nobody waits for the compiler.
        if (!job.IsOnce && steps.HasDecisions)
            passes.Add(new(order with { Iterations = 1 }, standIn with { Scenario = steps.Failing() }));
        return passes;
    }

    private static List<Pass> PassesOf(HttpOrder job, ScenarioSpec? steps, bool isTls, OwnListener listener)
    {
        var tls = isTls ? OwnTls.Trusting(steps?.Tls?.IsUnchecked == true) : TlsSettings.Default;
        var (order, standIn) = (Counted(job), new StandIn(steps, tls, listener.LookUp));
        List<Pass> passes = [new(order, standIn)];
        if (!job.IsOnce) passes.Add(new(Timed(job), standIn));
        if (!isTls || steps?.Tls is not null) return passes;
        // It refuses our certificate, after the first search among the system's roots.
        passes.Add(new(order with { Iterations = 1 }, standIn with { Tls = TlsSettings.Default.Load() }));
        return passes;
    }

    private static HttpOrder Counted(HttpOrder order) => order with
    {
        TimeoutNanoseconds = LimitNanoseconds,
        DurationNanoseconds = LimitNanoseconds,
        Vus = order.Vus is null ? null : 1,
        RateMillis = order.RateMillis is null ? null : RateMillis,
        RampNanoseconds = order.RampNanoseconds > 0 ? 1 : null,
        MaxVus = 1,
        Stages = [],
        WarmUpNanoseconds = 0,
        Iterations = Runs,
        Place = RunPlace.Only,
        Lanes = [],
        FirstRun = 0,
    };

    // It ends by the time, with the job's kind of curve.
    private static HttpOrder Timed(HttpOrder order) => Counted(order) with
    {
        DurationNanoseconds = BriefNanoseconds,
        Iterations = null,
        Stages = order.Stages.Count == 0 ? [] : [BriefNanoseconds, order.Vus is null ? RateMillis : 1],
    };

    private sealed record Pass(HttpOrder Order, StandIn StandIn);
}
