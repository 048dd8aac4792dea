using Hyperscale.Det.Jobs;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using static Hyperscale.Det.Tests.Shell.Workloads.LoadTools.ToolScripts;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>The situations that every load tool goes through, as far as it can get into them.</summary>
internal static class ToolSituations
{
    private const string Endless = """
        class Shape(LoadTestShape):
            def tick(self): return (5, 5)
        """;

    private static readonly ToolSituation Healthy = new("healthy");
    private static readonly ToolSituation Status500 = new("status 500", TargetMood.Failing);
    private static readonly ToolSituation Refused = new("refused", TargetMood.Refusing) { Seconds = 1 };
    private static readonly ToolSituation Closed = new("closed without an answer", TargetMood.Closing);
    private static readonly ToolSituation Redirects = new("redirects", TargetMood.Redirecting);
    private static readonly ToolSituation OwnLoad = new("a load of its own");
    private static readonly ToolSituation OwnUrl = new("a URL of its own") { Says = "no request went to" };
    private static readonly ToolSituation OwnVerdict = new("its own verdict fails") { Fails = true };
    private static readonly ToolSituation LineBreaks = new("messages with line breaks");

    private static readonly ToolSituation RedirectsAsOne = Redirects with
    {
        Counted = request => !ToolSituation.IsRedirected(request),
    };

    private static readonly ToolSituation Timeouts = new("timeouts", TargetMood.Silent)
    {
        Seconds = 4,
        Holds = (numbers, _) => numbers.P50Ms >= 400,
    };

    private static readonly ToolSituation Throws = new("the script throws in every run")
    {
        Fails = true,
        Says = "broken",
    };

    private static readonly ToolSituation ThrowsOnce = new("the script throws once") { Says = "broken" };

    private static readonly ToolSituation Dropped = new("dropped arrivals")
    {
        Load = "rate: 40, maxVus: 1,",
        Seconds = 2,
        Holds = (numbers, _) => numbers.Dropped > 0 && numbers.Requests + numbers.Dropped is >= 60 and <= 99,
    };

    private static readonly ToolSituation SlowStop = new("a slow stop")
    {
        Seconds = 1,
        TimeoutSeconds = 5,
        Fails = true,
        Says = "hung",
        // On a busy machine, the stop can come before the tool has told anything.
        OpenMax = 40,
    };

    private static readonly ToolSituation OtherUsers = new("arguments with another load")
    {
        Arguments = ["-c", "1"],
        Says = "overrides the load",
    };

    public static IReadOnlyList<ToolSituation> Of(LoadTool tool) => tool switch
    {
        LoadTool.K6 => [.. OfK6(), .. OfK6Loads()],
        LoadTool.Locust => [.. OfLocustLoads(), .. OfLocust().Select(row => row with { Seconds = 60 })],
        LoadTool.Wrk => OfWrk(),
        LoadTool.Hey =>
        [
            SlowStop with { Target = TargetMood.Silent, Arguments = ["-t", "0"] },
            Healthy, Status500, Timeouts with { Arguments = ["-t", "1"] }, Refused with { Load = "rate: 9," },
            Closed, RedirectsAsOne, Dropped, OtherUsers,
        ],
        LoadTool.Ab =>
        [
            SlowStop with { Target = TargetMood.Silent, Arguments = ["-s", "600"] },
            Healthy, Status500, Timeouts with { Arguments = ["-s", "1"], Fails = true }, Refused, Closed,
            Redirects with { Failed = _ => true }, OtherUsers,
        ],
        LoadTool.Siege => [Healthy, Status500, Refused, Closed, Redirects, OtherUsers],
        LoadTool.Autocannon =>
        [
            Healthy, Status500, Timeouts with { Arguments = ["-t", "1"] }, Refused, Redirects, OtherUsers,
            Closed with { Fails = true, Says = "without a response", OpenMax = 100 },
            Dropped,
            OwnVerdict with { Arguments = ["--expectBody", "no"], Fails = false, Failed = _ => true },
        ],
        LoadTool.Artillery => OfArtillery(),
        LoadTool.JMeter => [],
    };

    private static IEnumerable<ToolSituation> OfK6() =>
    [
        SlowStop with { Script = K6(beside: "export function teardown() { sleep(600); }") },
        Healthy with { OpenMax = 0 }, Status500 with { OpenMax = 0 }, Refused, Closed,
        Redirects with { OpenMax = 0 },
        Timeouts with { Script = K6("http.get(url, { timeout: '500ms' });") },
        Throws with { Script = K6($"{K6Get} throw new Error('broken');") },
        Throws with { Name = "it throws before its requests", Script = K6("throw 'broken';") },
        ThrowsOnce with
        {
            Script = K6($"{K6Get} if (__VU == 1 && __ITER == 0) throw new Error('broken');"),
        },
        OwnVerdict with { Script = K6(options: "thresholds: { http_reqs: ['count < 1'] }") },
        OwnVerdict with
        {
            Name = "its teardown throws",
            Script = K6(beside: "export function teardown() { throw 'broken'; }"),
        },
        LineBreaks with
        {
            Script = K6("check(http.get(url, { tags: { name: 'a\"\\nb' } }), "
                + "{ 'two\\nhttp_req_duration,1,1': _ => false });"),
            OpenMax = 0,
        },
        Status500 with
        {
            Name = "it expects status 500, and has few tags",
            Script = K6(
                options: "systemTags: ['status']",
                beside: "http.setResponseCallback(http.expectedStatuses(500));"),
            Target = TargetMood.Healthy,
            Failed = _ => true,
        },
    ];

    private static IEnumerable<ToolSituation> OfK6Loads() =>
    [
        OwnLoad with
        {
            Script = K6(options: "vus: 9, duration: '30s'"),
            Load = "vus: 2, ramp: 1s,",
            Holds = (_, log) => log.Select(request => request.Line).Distinct().Count() <= 2,
        },
        new("a longer load of its own")
        {
            Script = K6(options: "vus: 1, duration: '6s'"),
            Load = "",
            Seconds = 1,
            Says = "took longer than the duration",
            Holds = (numbers, _) => numbers.LoadSeconds >= 3,
        },
        OwnUrl with { Script = K6("http.get(url.replace('127.0.0.1', 'localhost'));") },
        new("a shorter load of its own")
        {
            Script = K6(options: "iterations: 2"), Load = "", Seconds = 60, Says = "before the duration",
        },
        Dropped with
        {
            Load = "",
            Script = K6(options: "scenarios: { a: { executor: 'constant-arrival-rate', rate: 40, "
                + "duration: '2s', preAllocatedVUs: 1 } }"),
        },
        new("requests are open at the end", TargetMood.Silent)
        {
            Script = K6(options: "scenarios: { a: { executor: 'constant-vus', duration: '3s', "
                + "gracefulStop: '0s' } }"),
            Load = "",
            Fails = true,
            Says = "cut off an iteration",
        },
    ];

    private static IEnumerable<ToolSituation> OfLocust() =>
    [
        Healthy, Status500, Refused, RedirectsAsOne,
        Timeouts with { Script = Locust("self.client.get('/', timeout=0.5)") },
        Timeouts with { Name = "timeouts of FastHttpUser", Script = Locust(user: "FastHttpUser") },
        Throws with { Script = Locust($"{LocustGet}; raise KeyError('broken')") },
        ThrowsOnce with { Script = Locust("once and once.pop()['broken']; " + LocustGet, "once = [{}]") },
        Status500 with
        {
            Name = "an assert ends a with block",
            Script =
                Locust("with self.client.get('/', catch_response=True) as r: assert r.status_code == 200"),
            Says = "AssertionError",
            OpenMax = 2,
        },
        OwnUrl with { Script = Locust("self.client.get(self.host.replace('127.0.0.1', 'localhost'))") },
        OwnVerdict with { Script = Locust(beside: OnQuitting("environment.process_exit_code = 3")) },
        LineBreaks with
        {
            Script = Locust("with self.client.get('/', catch_response=True) as r: r.failure('a\\nb')\n"
                + "        raise ValueError('two\\nruns 9')"),
            Failed = _ => true,
            Fails = true,
            Says = "ValueError: two runs 9",
        },
    ];

    private static IEnumerable<ToolSituation> OfLocustLoads() =>
    [
        SlowStop with { Script = Locust(beside: OnQuitting("time.sleep(600)")) },
        new("a shape without an end")
        {
            Script = Locust(beside: $"last = None\n{Endless}"),
            Load = "",
            Seconds = 10,
            TimeoutSeconds = 60,
            OpenMax = 5,
            Holds = (_, log) => Connections(log) > 2,
        },
        OwnLoad with
        {
            Script = Locust(beside: Endless),
            Seconds = 60,
            Says = "replaces the load shape",
            Holds = (_, log) => Connections(log) <= 2,
        },
        new("fewer users of its own")
        {
            Script = Locust(beside: "    fixed_count = 1"), Seconds = 60, Says = "overrides vus",
        },
        new("a user stops early")
        {
            Script = Locust(
                beside: "    def on_start(self):\n        if once and once.pop(): raise StopUser()\n"
                + "from locust.exception import StopUser\nonce = [True]"),
            Seconds = 60,
            Says = "with StopUser (once)",
        },
        new("requests are open at the end", TargetMood.Silent) { Fails = true, Says = "open at the end" },
        Throws with
        {
            Name = "it throws in on_start",
            Script = Locust(beside: "    def on_start(self): raise KeyError('broken')"),
        },
    ];

    private static ToolSituation[] OfWrk() =>
    [
        SlowStop with { Script = "function done() os.execute('sleep 600') end" },
        Healthy, Status500, Refused with { Fails = true }, Redirects, OtherUsers, Closed,
        Timeouts with { Target = TargetMood.Late, Arguments = ["--timeout", "1s"], Seconds = 4 },
        Throws with { Script = "error('broken')", Says = null, Holds = (_, log) => log.Count == 0 },
        OwnVerdict with { Script = "function done() os.exit(3) end" },
        LineBreaks with { Script = "function done() print('a\\n{ \"requests\": 99 }') end" },
    ];

    private static ToolSituation[] OfArtillery() =>
    [
        Healthy, Status500, Refused, Closed, Redirects,
        Timeouts with
        {
            Script = Artillery(config: "http: { timeout: 1 }"), Holds = null, Says = "not in the latencies",
        },
        Throws with { Script = Artillery(then: "{ function: broken }") },
        OwnLoad with
        {
            Script = Artillery(config: "phases: [{ duration: 30, arrivalRate: 9 }]"),
            Holds = (_, log) => log.Count == 12,
        },
        OwnVerdict with
        {
            Target = TargetMood.Failing,
            Script = Artillery(
                "expect: [{ statusCode: 200 }]", "plugins: { expect: { reportFailuresAsErrors: true } }"),
        },
        Status500 with
        {
            Name = "a capture fails",
            Script = Artillery("capture: { regexp: missing, as: a }"),
            Target = TargetMood.Healthy,
            Failed = _ => true,
        },
        Dropped,
    ];

    private static string OnQuitting(string statement) => $"""
        @events.quitting.add_listener
        def quitting(environment, **_): {statement}
        """;

    private static int Connections(IEnumerable<ScriptedRequest> log) =>
        log.Select(request => request.Connection).Distinct().Count();
}
