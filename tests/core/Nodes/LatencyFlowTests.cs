using System.Text;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Nodes.Managers;
using Hyperscale.Det.Tests.Core.Nodes.Workers;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes;

/// <summary>How recent latencies come from a workload to the gates (AD-42).</summary>
public sealed class LatencyFlowTests
{
    private const string Flow = """
        { "name": "flow", "slo": { "p95Ms": 200 }, "variables": { "login": "http://login.test" },
          "workflows": [{ "name": "w", "kind": "http", "vus": 1, "duration": "30s", "steps": [
            { "name": "token", "url": "${login}/token" },
            { "name": "item", "url": "http://api.test/items/${vu}?full=1" },
            { "name": "search", "url": "http://api.test/graphql", "body": "{}" },
            { "name": "open", "webSocket": { "url": "ws://chat.test/room" } },
            { "name": "ask", "webSocket": { "send": "hello", "await": true } }] }] }
        """;

    private readonly ManagerBench _manager = new();

    [Fact]
    public void A_manager_tells_the_gates_how_long_its_jobs_requests_take()
    {
        Start(JudgedJob());
        Progress(revision: 2, Totals((100, 9)));
        Progress(revision: 1, Totals((900, 5)));

        var summary = Told().Summary;
        Assert.Equal((100f, 9u), (summary.P95Ms, summary.Samples));
    }

    [Fact]
    public void Each_latency_counts_once_whichever_reports_are_lost_or_repeated()
    {
        Start(JudgedJob());
        Progress(revision: 1, Totals((100, 3)));
        Progress(revision: 4, Totals((100, 5)));
        _manager.SetDisk(isFast: false);
        var finished = new Message.AttemptFinished(Attempt(), Completed with { Stats = Totals((100, 9)) });
        _manager.Receive(Worker1, finished);
        _manager.Receive(Worker1, finished);
        Progress(revision: 5, Totals((100, 8)));
        _manager.SetDisk(isFast: true);

        Assert.Equal(9u, Told().Summary.Samples);
    }

    [Fact]
    public void Each_step_of_a_flow_counts_for_its_own_request_and_host()
    {
        Start(JobSpecReader.Read(Encoding.UTF8.GetBytes(Flow), target: null, [])!);
        var stats = Steps(
            Step("token", 10, 3), Step("item", 500, 2, errors: 1), Step("search", 30, 1), Step("ask", 5, 9));

        var told = Finish(new(Attempt(), Completed with { Stats = stats })).Requests;

        Assert.Equal(
            [
                ("GET http://api.test:80/items/*", 500f, 3L, 1L),
                ("GET http://chat.test:80/room (ask)", 5f, 9L, 0L),
                ("GET http://login.test:80/token", 10f, 3L, 0L),
                ("POST http://api.test:80/graphql (search)", 30f, 1L, 0L),
            ],
            told.OrderBy(one => one.Request, StringComparer.Ordinal)
                .Select(one => (one.Request, one.Summary.P95Ms, one.Samples, one.Failed)));
    }

    [Fact]
    public void A_step_of_a_script_counts_for_the_host_that_it_has_asked()
    {
        var job = JudgedJob();
        var script = job.Workflows[0] with
        {
            Kind = WorkflowKind.Tool,
            Http = null,
            Tool = new ToolSpec(LoadTool.K6, "shop.js", "http://api.test/orders?a=1", []),
        };
        Start(job with { Workflows = [script] });
        var stats = Steps(Step("GET /", 1, 4), Step("login", 1, 3), Step("pay", 1, 2), Step("other", 1, 1));
        StepOrigin[] origins = [new("GET /", ""), new("login", "https://login.test")];

        var told = Finish(new(Attempt(), Completed with { Stats = stats }) { Origins = origins }).Requests;

        var targets =
            told.Select(one => RequestName.TargetOf(one.Request)).Order(StringComparer.Ordinal).ToList();
        Assert.Equal(["http://api.test:80", "https://login.test:443"], targets[..2]);
        Assert.StartsWith("script shop.js", Assert.Single(targets[2..]), StringComparison.Ordinal);
        Assert.Equal(["http://api.test:80"], WorkflowRequests.ListTargets([script]));
    }

    [Fact]
    public void A_worker_passes_the_hosts_of_a_script_on()
    {
        var worker = new WorkerBench();
        StepOrigin[] origins = [new("login", "https://login.test")];
        worker.Start(Attempt());
        worker.When(new NodeInput.WorkloadReported(Attempt(), Stats) { Origins = origins });
        worker.Pass(Seconds(1), isAnswered: true);
        worker.When(new NodeInput.WorkloadExited(Attempt(), 0, Stats, default, null) { Origins = origins });

        Assert.Equal(origins, worker.SentTo<Message.AttemptProgressed>(Manager)[^1].Origins);
        Assert.Equal(origins, worker.SentTo<Message.AttemptFinished>(Manager)[^1].Origins);
    }

    [Fact]
    public void A_result_tells_how_each_request_did_also_in_the_setup_of_a_job_without_an_slo()
    {
        const string login = """
            { "name": "j", "workflows": [{ "name": "w", "kind": "http", "vus": 1, "duration": "30s",
              "setup": [{ "name": "in", "url": "http://login.test/" }],
              "steps": [{ "url": "http://a.test/" }] }] }
            """;
        Start(JobSpecReader.Read(Encoding.UTF8.GetBytes(login), target: null, [])!);
        var stats =
            AttemptStats.None with { Apart = [new(StepRole.Setup, [Step("in", 1, 0, errors: 12)], [], [])] };

        var told = Finish(new(Attempt(), Completed with { Stats = stats })).Requests[0];

        Assert.Equal(("GET http://login.test:80/", 12, 12), (told.Request, told.Samples, told.Failed));
    }

    [Fact]
    public void A_workflow_that_fails_before_it_measures_anything_counts_as_one_failed_request()
    {
        Start(JudgedJob());
        var failed =
            Completed with { State = AttemptState.Failed, Stats = AttemptStats.None, IsJudged = true };

        var told = Assert.Single(Finish(new(Attempt(), failed)).Requests);

        Assert.Equal((1, 1), (told.Samples, told.Failed));
    }

    [Theory]
    [InlineData(500, 5000)]
    [InlineData(4000, 1000)]
    public void A_slow_start_is_no_part_of_the_time_that_a_slot_has_run(int startMs, int heldMs)
    {
        Start(JudgedJob());
        _manager.Pass(Seconds(5), Worker1);

        var finished =
            Finish(new(Attempt(), Completed) { StartedAfter = Duration.FromMilliseconds(startMs) });

        Assert.Equal(heldMs, finished.Held.Milliseconds);
    }

    [Theory]
    [InlineData("1041", "1042", true)]
    [InlineData("v1.2.3", "9f3c2ab", true)]
    [InlineData("https://a1.test/?build=1", "https://a1.test/?build=2", true)]
    [InlineData("https://a1.test", "https://a2.test", false)]
    [InlineData("pr-1.shop.test", "pr-2.shop.test", false)]
    [InlineData("10.0.0.1:8080", "10.0.0.2:8080", false)]
    [InlineData("staging", "production", false)]
    public void A_script_is_the_same_work_whatever_its_build(string value, string next, bool isSame)
    {
        Assert.Equal(isSame, IdentifyWith(value) == IdentifyWith(next));

        static long IdentifyWith(string value)
        {
            var tool = new ToolSpec(LoadTool.K6, "shop.js", null, []) { Values = [new("some", value)] };
            var script = JudgedJob().Workflows[0] with { Kind = WorkflowKind.Tool, Http = null, Tool = tool };
            return WorkflowRequests.IdentifyWork(JudgedJob() with { Workflows = [script] }, null, part: 0);
        }
    }

    [Fact]
    public void Work_is_the_same_for_any_length_and_differs_by_load_share_and_owner()
    {
        var job = JudgedJob();
        var longer = job with { Workflows = [job.Workflows[0] with { Duration = Seconds(999) }] };
        var heavier = job with { Workflows = [job.Workflows[0] with { Vus = 777 }] };
        var even = job with { Datacenters = new(2, [], []) { IsTotal = true } };
        var uneven = even with { Datacenters = even.Datacenters with { Shares = [new("east", 800_000)] } };

        Assert.Equal(Identify(job), Identify(longer with { Name = "other", Datacenters = new(2, [], []) }));
        Assert.Equal(Identify(even), Identify(even, part: 1));
        Assert.Distinct(
        [
            Identify(job), Identify(heavier), Identify(job, "team"), Identify(even), Identify(uneven),
            Identify(uneven, part: 1),
        ]);

        static long Identify(JobSpec spec, string? owner = null, int part = 0) =>
            WorkflowRequests.IdentifyWork(spec, owner, part);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Only_jobs_that_name_targets_are_in_the_summary_and_none_where_that_is_switched_off(
        bool namesTargets, bool isEnabled)
    {
        var manager = new ManagerBench(config: ManagerConfig.Default with
        {
            Slo = SloConfig.Default with { IsEnabled = isEnabled },
        });
        manager.Join(Worker1);
        manager.Run(JudgedJob() with { Slo = namesTargets ? new SloSpec(null, 200, null) : null });
        manager.Accept(Worker1, Attempt());
        manager.Receive(Worker1, new Message.AttemptProgressed(Attempt(), 1, Totals((900, 500))));

        Assert.Equal(isEnabled ? 0u : null, ToldBy(manager)?.Summary.Samples);
    }

    private static AttemptStats Totals((int Ms, int Count) latency) =>
        new(latency.Count, 0, 0, 0, LatencyHistogram.From([(latency.Ms * 1_000, latency.Count)]), []);

    private static StepStats Step(string name, int ms, int count, int errors = 0) =>
        new(name, count + errors, errors, 0, Totals((ms, count)).Succeeded, LatencyHistogram.Empty);

    private static AttemptStats Steps(params StepStats[] steps) =>
        AttemptStats.None with { Requests = steps.Sum(step => step.Requests), Steps = steps };

    private static DatacenterSlo? ToldBy(ManagerBench bench)
    {
        bench.Pass(Seconds(6), Worker1);
        return bench.SentTo<Message.ManagerHeartbeat>(Gate)[^1].Slo;
    }

    private Message.SlotFinished Finish(Message.AttemptFinished finished)
    {
        _manager.Receive(Worker1, finished);
        return _manager.SentTo<Message.SlotFinished>(Gate)[^1];
    }

    private DatacenterSlo Told() => ToldBy(_manager)!;

    private void Start(JobSpec job)
    {
        _manager.Join(Worker1);
        _manager.Run(job);
        _manager.Accept(Worker1, Attempt());
    }

    private void Progress(long revision, AttemptStats stats) =>
        _manager.Receive(Worker1, new Message.AttemptProgressed(Attempt(), revision, stats));
}
