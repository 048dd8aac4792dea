using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>Who submits a job. Each team has its kind of job.</summary>
internal enum Team : byte
{
    /// <summary>A flow over two hosts, with an <c>slo</c>. It ends on a cheap page.</summary>
    Shop,

    /// <summary>The same hosts, but the flow ends on an export that misses its <c>slo</c> everywhere.
    /// </summary>
    Reports,

    /// <summary>A k6 script with an <c>slo</c>.</summary>
    Search,

    /// <summary>Fixed iterations without a duration, in a preferred datacenter.</summary>
    Billing,

    /// <summary>12,000 users on ten cores, without a budget.</summary>
    Platform,
}

/// <summary>A job of the day.</summary>
/// <param name="Length">For how long it makes load if nothing is wrong.</param>
internal sealed record DayJob(int Number, Team Team, Instant At, Duration Length)
{
    public const string Login = "http://login.test:80";
    public const string Api = "http://api.test:80";
    public const string SearchHost = "http://search.test:80";
    public const string BillingHost = "http://billing.test:80";

    /// <summary>The datacenter that <see cref="Team.Billing"/> prefers.</summary>
    public const string Home = "west";

    // A user of Billing needs so long for an iteration.
    private const int IterationMs = 1000;

    /// <summary>When a second build of CI submits it again, with its key; null if none does.</summary>
    public Instant? RepeatedAt { get; init; }

    /// <summary>Whether its script takes more and more memory.</summary>
    public bool Leaks { get; init; }

    /// <summary>Whether its first worker dies under it.</summary>
    public bool LosesWorker { get; init; }

    public string Name => $"job-{Number}";

    public int Cores => Team switch
    {
        Team.Shop or Team.Reports or Team.Search => 2,
        Team.Billing => 4,
        Team.Platform => 10,
    };

    public IReadOnlyList<string> Hosts => Team switch
    {
        Team.Shop or Team.Reports => [Login, Api],
        Team.Search => [SearchHost],
        Team.Billing => [BillingHost],
        Team.Platform => [],
    };

    /// <summary>The job as its team submits it.</summary>
    /// <param name="only">The datacenter that it must use; null to let the gates choose.</param>
    public JobSpec ToSpec(string? only)
    {
        var spec = ToFlow();
        if (only is not null) spec = spec with { Datacenters = new DatacenterChoice(1, [], [only]) };
        if (Team != Team.Search) return spec;
        var script = new WorkflowSpec(
            Name, WorkflowKind.Tool, Cores, Length, spec.Workflows[0].Timeout, Vus: 4, null, [], null, null,
            null)
        {
            Tool = new ToolSpec(LoadTool.K6, "search.js", $"{SearchHost}/", []),
        };
        return spec with { Workflows = [script] };
    }

    /// <summary>The job with steps. For a script, these are the requests that it sends.</summary>
    public JobSpec ToFlow()
    {
        var json = $$"""
            { "name": "{{Name}}", {{Head}}
              "workflows": [{ "name": "{{Name}}", "kind": "http", "cores": {{Cores}}, {{Load}} }] }
            """;
        var faults = new List<JobFault>();
        return JobSpecReader.Read(Encoding.UTF8.GetBytes(json), target: null, faults)
            ?? throw new InvalidOperationException($"{Name} is invalid: {string.Join("; ", faults)}");
    }

    private string Head => Team switch
    {
        Team.Shop or Team.Reports or Team.Search => """ "slo": { "p95Ms": 200 }, """,
        Team.Billing => $$""" "datacenters": { "preferred": ["{{Home}}"] }, """,
        Team.Platform => "",
    };

    private string Load => Team switch
    {
        Team.Shop => Flow($"{Login}/token", $"{Api}/products"),
        Team.Reports => Flow($"{Login}/token", $"{Api}/export"),
        Team.Search => Flow($"{SearchHost}/suggest", $"{SearchHost}/results"),
        Team.Billing => $$"""
            "vus": 2, "iterations": {{2 * Length.Milliseconds / IterationMs}},
            "steps": [{ "url": "{{BillingHost}}/invoice", "think": "{{IterationMs - DayTargets.UsualMs}}ms" }]
            """,
        Team.Platform => $$"""
            "vus": 12000, "duration": "{{Length}}", "steps": [{ "url": "http://edge.test/", "think": "5s" }]
            """,
    };

    private string Flow(string first, string second) => $$"""
        "rate": 3, "duration": "{{Length}}", "steps": [{ "url": "{{first}}" }, { "url": "{{second}}" }]
        """;
}
