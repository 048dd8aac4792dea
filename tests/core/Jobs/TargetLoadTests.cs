using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs;

/// <summary>What a job puts on its target in all, and how that is told.</summary>
public sealed class TargetLoadTests
{
    private static readonly WorkflowSpec Exec = new(
        "e", WorkflowKind.Exec, 1, Duration.FromSeconds(1), Duration.Zero, null, null, [], null,
        new ExecSpec(["x"]), null);

    [Fact]
    public void A_rate_counts_once_for_each_datacenter() => AssertTold(
        "60 requests/s on the target in all (20 in each of 3 datacenters)", datacenters: 3, Open(20_000));

    [Fact]
    public void Users_count_once_for_each_datacenter() => AssertTold(
        "8 virtual users on the target in all (4 in each of 2 datacenters)", datacenters: 2, Closed(4));

    [Fact]
    public void One_datacenter_needs_no_sum()
    {
        AssertTold("0.5 requests/s on the target", datacenters: 1, Open(500));
        AssertTold("1 request/s on the target", datacenters: 1, Open(1_000));
        AssertTold("1 virtual user on the target", datacenters: 1, Closed(1));
    }

    [Fact]
    public void Workflows_that_run_together_add_up() => AssertTold(
        "3 requests/s and 14 virtual users on the target in all (1.5 and 7 in each of 2 datacenters)",
        datacenters: 2, Open(500), Open(1_000), Closed(3), Closed(4));

    [Fact]
    public void Workflows_that_wait_for_each_other_do_not_add_up()
    {
        AssertTold(
            "at most 40 requests/s on the target in all (20 in each of 2 datacenters)",
            datacenters: 2, Open(20_000), Open(10_000) with { DependsOn = [0] });
        AssertTold(
            "20 requests/s and 4 virtual users on the target, not at the same time",
            datacenters: 1, Closed(4), Open(20_000) with { DependsOn = [0] });
    }

    [Fact]
    public void What_exec_workflows_add_is_unknown()
    {
        AssertTold("5 virtual users on the target; exec workflows can add to it", 1, Closed(5), Exec);
        Assert.Null(TargetLoad.Of(Job(2, [Exec])));
    }

    [Fact]
    public void Several_targets_share_the_load() => AssertTold(
        "2 requests/s on 2 targets together",
        datacenters: 1, Open(1_000), Open(1_000) with { Http = To("https://other.example:1") });

    [Fact]
    public void A_value_can_be_the_whole_url() =>
        AssertTold("1 request/s on the target", datacenters: 1, Open(1_000) with { Http = To("*") });

    [Fact]
    public void A_workflow_on_several_workers_counts_once() => AssertTold(
        "20 requests/s and 4 virtual users on the target",
        datacenters: 1, [.. WorkflowParts.Spread([Open(20_000), Closed(4)], [3, 2])]);

    [Fact]
    public void Of_a_load_that_changes_the_highest_level_counts() => AssertTold(
        "at most 100 virtual users on the target",
        datacenters: 1, Closed(100) with { Stages = [new LoadStage(Duration.FromSeconds(1), 100)] });

    [Fact]
    public void Load_tools_count_unless_their_script_has_the_load()
    {
        var tool = Exec with
        {
            Kind = WorkflowKind.Tool,
            Exec = null,
            Vus = 5,
            Tool = new ToolSpec(LoadTool.K6, "a.js", null, []),
        };

        AssertTold("5 virtual users on the target", datacenters: 1, tool);
        AssertTold(
            "9 virtual users on the target; scripts with a load of their own add to it",
            datacenters: 1, tool, Closed(4), tool with { Vus = null });
        Assert.Null(TargetLoad.Of(Job(1, [tool with { Vus = null }])));
    }

    [Fact]
    public void With_steps_a_rate_starts_runs()
    {
        StepSpec[] three = [new StepSpec("a", Get), new StepSpec("b", Get), new StepSpec("c", Get)];
        var steps = new ScenarioSpec(three, [], [], Seed: 1);

        AssertTold(
            "20 iterations/s of 3 steps on the target in all (10 in each of 2 datacenters)",
            datacenters: 2, Open(10_000) with { Scenario = steps });
        AssertTold(
            "1 request/s and 1 iteration/s of 3 steps on the target",
            datacenters: 1, Open(1_000) with { Scenario = steps }, Open(1_000));
        AssertTold(
            "1 iteration/s of 4 steps on the target",
            datacenters: 1,
            Open(1_000) with { Scenario = steps with { Steps = [three[0] with { Repeat = 4 }] } });
    }

    [Theory]
    [InlineData(null, "1 iteration/s of 2 steps on the target")]
    [InlineData(3, "1 iteration/s with loops on the target")]
    public void A_timed_group_is_a_loop_only_if_it_repeats(int? repeat, string text)
    {
        var step = new StepSpec("a", Get) { Loops = [new StepLoop(1) { Name = "page", Repeat = repeat }] };
        var steps = new ScenarioSpec([step, step with { Name = "b" }], [], [], Seed: 1);

        AssertTold(text, datacenters: 1, Open(1_000) with { Scenario = steps });
    }

    [Fact]
    public void The_load_is_never_less_than_one_workflow_nor_more_than_all_of_them() =>
        ValidJobs.Any.Sample(job =>
        {
            if (TargetLoad.Of(job) is not { } load)
            {
                Assert.All(job.Workflows, workflow => Assert.Null(workflow.Http));
                return;
            }

            var rates = job.Workflows.Select(workflow => workflow.Rate?.Thousandths ?? 0).ToList();
            var users = job.Workflows.Select(workflow => (long)(workflow.Vus ?? 0)).ToList();
            var count = job.Datacenters.Count;
            Assert.InRange(load.Rate.Thousandths, rates.Max() * count, rates.Sum() * count);
            Assert.InRange(load.Vus, users.Max() * count, users.Sum() * count);
        });

    private static RequestSpec Get { get; } =
        new("GET", TextTemplate.Literal("http://target.example/a"), [], null, [], Duration.FromSeconds(1));

    private static void AssertTold(string text, int datacenters, params WorkflowSpec[] workflows) =>
        Assert.Equal(text, TargetLoad.Of(Job(datacenters, workflows))?.Text);

    private static JobSpec Job(int datacenters, WorkflowSpec[] workflows) => new(
        "j", new DatacenterChoice(datacenters, [], []), null, null, null, null, [], workflows);

    private static WorkflowSpec Open(long thousandths) => Exec with
    {
        Kind = WorkflowKind.Http,
        Rate = new RequestRate(thousandths),
        Http = To("http://target.example/a"),
        Exec = null,
    };

    private static WorkflowSpec Closed(int vus) => Open(1) with { Rate = null, Vus = vus };

    private static HttpSpec To(string url) => new("GET", url, [], null, [], Duration.FromSeconds(1));
}
