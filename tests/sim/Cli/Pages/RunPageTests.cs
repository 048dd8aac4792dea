using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Cli.Pages;

[Slow]
public sealed class RunPageTests(OpenPage page) : IClassFixture<OpenPage>, IDisposable
{
    private const string Chosen = "[aria-selected=true]";

    private static readonly Plan Smoke = PlanGenerator.Generate(1, Profile.Smoke);

    private static readonly Plan Calm = CalmPlan.Smallest with { FaultsEnd = Duration.FromSeconds(8) };

    // The other two take minutes, and differ only in size.
    public static TheoryData<string> ClusterProfiles =>
        [.. Profile.All.Select(profile => profile.Name).Except(["large", "performance"])];

    public void Dispose() => Assert.Empty(page.Errors);

    [Fact]
    public async Task The_keyboard_leads_from_the_end_of_a_job_to_its_causes_and_the_state()
    {
        Assert.Equal(0, await page.ReplayAsync("--seed", "1"));
        await page.FilterAsync("JobEnded -client-9");
        await page.PressAsync("End", "w");
        Assert.Matches(
            "(?s)JobEnded.*SlotFinished from.*AttemptFinished from.*WorkloadExited.*StartAttempt from",
            await page.TextAsync(".chain"));
        Assert.Matches(@"SlotFinished: core/Nodes/Manager/\w+\.cs:\d+", await page.TextAsync(".chain"));

        // The terminal also names the replica's line, not that of the node which bundles the writes.
        Assert.Matches("Append: core/Foundations/Replication/", await page.TextAsync(".chain"));

        await page.PressAsync("s");
        Assert.Matches(@"(?s)GateNode.*Ledger.*Ended \d+", await page.TextAsync("#panel"));
        await page.PressAsync("c", "0", "+", "+");
        Assert.Matches("SlotFinished from", await page.TextAsync(Chosen));
        Assert.Equal(0.25, await page.ValueAsync<double>("(view.until - view.from) / view.run.end"), 3);

        await page.PressAsync("z");
        var cause = await page.ValueAsync<decimal[]>("""
            [sheets.diagram.x(view.step.cause.time),
             sheets.diagram.y(view.step.cause.lane) + byId('diagram').getBoundingClientRect().top]
            """);
        await page.Page.Mouse.ClickAsync(cause[0], cause[1]);
        Assert.Matches("(?s)manager.*→.*SlotFinished", await page.TextAsync(Chosen));

        const string colour = "getComputedStyle(document.body).backgroundColor";
        var before = await page.ValueAsync<string>(colour);
        await page.PressAsync("t", "p", "4", "x", "]", "f", "e", "h", "j", "r", "?");
        Assert.NotEqual(before, await page.ValueAsync<string>(colour));
    }

    [Fact]
    public async Task Back_returns_from_a_cause_to_the_step_before_the_jump()
    {
        await page.ReplayAsync("--seed", "1");
        await page.FilterAsync("JobEnded -client-9");
        await page.PressAsync("End");
        var before = await page.ValueAsync<int>("view.step.index");
        await page.PressAsync("c");
        Assert.NotEqual(before, await page.ValueAsync<int>("view.step.index"));

        await page.Page.EvaluateExpressionAsync("history.back()");

        await page.Page.WaitForExpressionAsync($"view.step.index === {before}");
    }

    [Fact(Explicit = true)]
    public async Task The_page_has_the_states_and_senders_of_a_run_that_nobody_watched()
    {
        var truth = new Commits();
        var result = PlanRunner.Run(Smoke, truth);
        await page.ReplayAsync("--seed", "1");

        Assert.Matches($"hash {result.Hash:x16}", await page.TextAsync("#figures"));
        Assert.Equal(truth.Lines, await page.ValueAsync<string[]>("""
            const commits = (cell, version) => cell.at(version) === 'VsrReplica'
              ? +cell.children.find(child => child.name === 'Commit').at(version)
              : cell.childrenAt(version).reduce((sum, child) => sum + commits(child, version), 0);
            view.run.steps.map(({ lane, version, from, cause }) => [
              lane.name, from && cause?.lane.name, commits(lane.root, version)].join(' '))
            """));
    }

    [Fact(Explicit = true)]
    public async Task States_that_were_put_together_from_changes_equal_those_read_in_one_go()
    {
        const string states = """
            const lines = (cell, version, path) => [`${path} ${cell.at(version)}`,
              ...cell.childrenAt(version).flatMap(child => lines(child, version, `${path}.${child.name}`))];
            view.run.lanes.flatMap(({ root, steps, name }) =>
              lines(root, steps.findIndex(step => view.run.time[step] >= 35e6), name)).sort()
            """;
        await page.ReplayAsync("--seed", "1");
        var fromChanges = await page.ValueAsync<string[]>(states);
        await page.ReplayAsync("--seed", "1", "--html-from", "35");

        Assert.InRange(fromChanges.Length, 1000, int.MaxValue);
        Assert.Equal(fromChanges, await page.ValueAsync<string[]>(states));
        Assert.Matches(@"leaves out [\d,]+ earlier and 0 later", await page.TextAsync("#outcome"));
    }

    [Fact(Explicit = true)]
    public async Task Two_plans_first_differ_at_the_fault_that_only_one_has()
    {
        var crash = new PlannedFault.Crash(
            Duration.FromSeconds(3), "gate-1", CrashPoint.Anywhere, CrashExtent.Process, new(1_000_000_000));
        await page.ReplayAsync("--plan", page.Saved(Calm.With(crash)), "--against-plan", page.Saved(Calm));
        Assert.Matches(@"(?s)A .*3\.0\d+s \S+ PeerLost.*B ", await page.TextAsync("#panel"));
        await page.PressAsync("f");
        Assert.Matches("(?s)crash at 3.000s.*gate-1 is down", await page.TextAsync("#panel"));
        await page.PressAsync("o");
        Assert.DoesNotMatch("crash", await page.TextAsync("#panel"));

        await page.ReplayAsync("--plan", page.Saved(Calm), "--against-plan", page.Saved(Calm));
        Assert.Equal("The runs take the same steps", await page.TextAsync("#panel"));
    }

    [Fact]
    public async Task The_page_of_a_small_world_leads_from_an_answer_to_its_question()
    {
        Assert.Equal(0, await page.ReplayAsync("--seed", "1", "--profile", "retries"));

        await page.FilterAsync("datacenter answered");
        await page.PressAsync("w");

        Assert.Matches(
            @"(?s)Answered from gate.*Answer: \S+RetryBudgetGate\.cs:\d+.*Ask: \S+RetryBudgetManager\.cs",
            await page.TextAsync(".chain"));
    }

    [Theory]
    [InlineData("keys")]
    [InlineData("completion")]
    public Task A_small_world_has_a_page(string profile) => AssertPageOpensAsync(profile);

    [Theory(Explicit = true)]
    [MemberData(nameof(ClusterProfiles))]
    public Task Every_profile_of_clusters_has_a_page(string profile) => AssertPageOpensAsync(profile);

    [Theory(Explicit = true)]
    [InlineData("a-share-is-the-whole-budget", "RetriesKeepBudget")]
    [InlineData("a-grant-is-not-sent", "GrantedRetryStarts")]
    public async Task A_schedule_of_coyote_has_the_same_page(string bug, string rule)
    {
        Assert.Equal(1, await page.ReplayScheduleAsync("failures", bug));

        Assert.Contains(rule, await page.TextAsync("#outcome"), StringComparison.Ordinal);
        await page.FilterAsync("core/Decisions/RetriesAndBestEffort");
        Assert.Matches(@"core/Decisions/\S+\.cs:\d+", await page.TextAsync("#panel"));
    }

    [Fact]
    public async Task Text_of_a_run_stays_text()
    {
        const string name = "</script><img/src=x>";
        var submit = Smoke.Operations.OfType<PlannedOperation.Submit>().First();
        var plan = Smoke with
        {
            Faults = [],
            Operations =
                [submit with { At = Duration.FromSeconds(1), Job = submit.Job with { Name = name } }],
        };
        Assert.Equal(0, await page.ReplayAsync("--plan", page.Saved(plan)));
        await page.FilterAsync("<img");
        await page.PressAsync("s");
        await page.Page.TypeAsync("#field", "<img");

        Assert.Contains(name, await page.TextAsync("#panel"), StringComparison.Ordinal);
        Assert.Equal(0, await page.ValueAsync<int>("document.images.length"));
    }

    [Fact]
    public async Task The_page_of_a_failed_run_opens_at_the_input_on_which_a_node_threw()
    {
        var manager = Smoke.Options.Manager;
        var options = Smoke.Options with
        {
            Manager = manager with { Slo = manager.Slo with { TDigestDelta = ScaleK1.DeltaMin - 1 } },
        };

        Assert.Equal(1, await page.ReplayAsync("--plan", page.Saved(Smoke with { Options = options })));
        Assert.Matches("(?s)manager.*Threw", await page.TextAsync(Chosen));
        Assert.Matches("manager.*Exception", await page.TextAsync("#outcome"));
        await page.Page.ClickAsync("#outcome summary");
        Assert.StartsWith("The rule: The ", await page.TextAsync("#outcome p"), StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_mutant_is_shown_against_the_real_core()
    {
        Assert.Equal(1, await page.ReplayAsync(
            "--seed", "1", "--mutant", "do-not-debit-proposed-cores", "--against-real"));

        Assert.Matches("(?s)A .*mutant.*manager.*B .*real core.*state", await page.TextAsync("#panel"));
    }

    [Fact(Explicit = true)]
    public async Task Fifty_thousand_steps_under_load_need_about_three_megabytes()
    {
        await page.ReplayAsync("--seed", "1", "--profile", "performance", "--html-steps", "50000");

        Assert.Matches("of 50,000 steps", await page.TextAsync("#count"));
        Assert.InRange(page.Bytes, 0, 3_500_000);
    }

    private async Task AssertPageOpensAsync(string profile)
    {
        Assert.Equal(0, await page.ReplayAsync("--seed", "1", "--profile", profile, "--html-steps", "2000"));
        Assert.InRange(await page.ValueAsync<int>("view.run.steps.length"), 1, 2000);
    }

    private sealed class Commits : ITrace
    {
        public List<string> Lines { get; } = [];

        public void OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects) =>
            Lines.Add(
                $"{host.Id} {(input as NodeInput.Received)?.From} "
                + $"{(host.Node as IReplicaNode)?.Replicas.Sum(replica => replica.Commit) ?? 0}");

        public void OnEvent(Instant at, SimEvent simEvent)
        {
        }

        public void OnNote(Instant at, string note)
        {
        }
    }
}
