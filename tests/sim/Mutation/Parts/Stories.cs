using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Tests.Sim.Search.Runs;
using Hyperscale.Det.Tests.Sim.Transcripts;
using static Hyperscale.Det.Tests.Sim.Transcripts.Cluster;
using Workload = Hyperscale.Det.Sim.Cluster.Processes.SimProcess;

namespace Hyperscale.Det.Tests.Sim.Mutation.Parts;

/// <summary>Runs of calm clusters, told by what becomes of their jobs. What is only shown, as in a status or
/// a log, is left out. Random faults would turn any change of a message into another fate.</summary>
public static class Stories
{
    private static readonly Duration Aftermath = Seconds(30);

    // What the transcripts leave out.
    private static readonly Dictionary<string, (Func<Plan> Plan, double Seconds)> Further = new()
    {
        ["two-keys"] = (WithTwoKeys, 0),
        ["key-is-used-again"] = (WithKeyUsedAgain, 0),
        ["runaways"] = (() => RunawayTests.PlanWith(CalmPlan.Workload with { RunawayPerThousand = 1000 }), 0),
        ["leader-without-gates"] = (() => Replicated
            .With(new PlannedFault.Partition(
                At(-5), At(60), ["dc-a/manager-2"], ["gate-1", "gate-2", "gate-3"], OneWay: false))
            .Does(Submit(0, Job("checkout", 2))), 0),
        ["slow-target"] = (() => EachSecond(20, SloWorld.Slow(10, 20, SloWorld.First, 100)), 0),
        ["crowded-hosts"] = (() => SloHealthTests.Crowded(SloWorld.Config), 30),
        ["both-are-full"] = (() => Two.Does(
            Submit(-5, Job("long", 200, cores: 2) with { Only = ["dc-a"] }),
            Submit(-5, Job("short", 15, cores: 2) with { Only = ["dc-b"] }),
            Submit(0, Job("checkout", 5, cores: 2) with { Preferred = ["dc-a"] }),
            Submit(2, Job("later", 5, cores: 2) with { Only = ["dc-b"] })), 0),
        ["one-of-two-is-enough"] = (() => Two.With(Crash(1, "dc-b/worker-1", downFor: 100)).Does(
            Submit(0, Job("checkout", 2, datacenters: 2) with { BestEffort = new(true, null, null, false) })),
            0),
        ["slow-disk"] = (() => EachSecond(
            60, new PlannedFault.DiskStall(At(0), At(60), "dc-a/manager-1", Seconds(0.5))), 30),
        ["slow-for-all"] = (() => SloHealthTests.SlowForAll(SloWorld.Config), 240),
    };

    public static IEnumerable<string> Names =>
        TranscriptTests.All.Select(scenario => scenario.Name).Concat(Further.Keys);

    /// <summary>What runs a story, and collects its lines. Some transcripts search for their plan, which no
    /// wrong value may change.</summary>
    public static Action<ISet<string>> Prepare(string name)
    {
        if (Further.TryGetValue(name, out var story))
            return lines => Tell(story.Plan(), Seconds(story.Seconds), lines);
        var scenario = TranscriptTests.All.Single(one => one.Name == name);
        return lines => Tell(scenario.Plan, scenario.Length, lines);
    }

    private static void Tell(Plan plan, Duration length, ISet<string> lines) =>
        new World(plan.With(plan.Options.Host with { InvariantsEvery = int.MaxValue }), [new JobFates(lines)])
            .RunUntil(Instant.Zero + Scenario.Begin + length + Aftermath);

    private static Plan WithTwoKeys()
    {
        var keys = new IdempotencyKeyGenerator("build", firstSequence: 0, nonce: 0);
        return One.Does(
            Submit(0, Job("first", 1), $"{keys.Next()}"), Submit(2, Job("next", 1), $"{keys.Next()}"));
    }

    // The gate has forgotten the key, and the manager still knows it.
    private static Plan WithKeyUsedAgain()
    {
        var plan = KeyScenarios.All.Single(one => one.Name == "key-expires").Plan;
        var rarely = IdempotencyConfig.Default with { CleanupInterval = Seconds(600) };
        var manager = plan.Options.Manager with { Idempotency = rarely };
        return plan with { Options = plan.Options with { Manager = manager } };
    }

    private static Plan EachSecond(int jobs, PlannedFault fault) => SloWorld.PlanOf(
        SloWorld.Config, [.. SloWorld.EachSecond(jobs)], workerCores: 64, managers: 1, GateConfig.Default,
        fault);

    private sealed class JobFates(ISet<string> lines) : Checker("job-fates", CheckerViews.Effects)
    {
        public override bool IsRule => false;

        public override void OnAnswer(
            SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
        {
            if (request is not ClientRequest.SubmitJob submit) return;
            var accepted = response as ClientResponse.Accepted;
            lines.Add(
                $"{submit.Spec.Name}: {response.GetType().Name} {accepted?.Job} {accepted?.WasDuplicate}");
        }

        public override void OnProcessStarted(Workload process) =>
            lines.Add($"{process.Attempt} starts in {process.Host.Place.Datacenter} at {Second}");

        public override void OnProcessEnded(Workload process) =>
            lines.Add($"{process.Attempt} ends with {process.ExitCode} at {Second}; held: {process.WasHeld}");

        public override void OnEffect(SimHost host, NodeEffect effect)
        {
            if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended })
                lines.Add($"{ended.Job} is {ended.State} at {Second}");
        }

        private long Second => (World.Now - Instant.Zero).Milliseconds / 1000;
    }
}
