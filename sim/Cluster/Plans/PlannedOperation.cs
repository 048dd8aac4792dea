using System.Text;
using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A client's operation at a time.</summary>
/// <param name="Client">Index of the client.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "operation")]
[JsonDerivedType(typeof(Submit), "submit")]
[JsonDerivedType(typeof(Repeat), "repeat")]
[JsonDerivedType(typeof(Cancel), "cancel")]
[JsonDerivedType(typeof(CancelAll), "cancelAll")]
[JsonDerivedType(typeof(Get), "get")]
[JsonDerivedType(typeof(Drain), "drain")]
[JsonDerivedType(typeof(Dismiss), "dismiss")]
[JsonDerivedType(typeof(Replace), "replace")]
[JsonDerivedType(typeof(List), "list")]
[JsonDerivedType(typeof(ClusterStatus), "clusterStatus")]
public abstract record PlannedOperation(Duration At, int Client)
{
    /// <summary>The fault family that added it, such as a surge; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FaultFamily? PartOf { get; init; }

    /// <summary>Submits a job and watches it until its end with <paramref name="Watches"/>.</summary>
    /// <param name="Key">The idempotency key; null for a submission that is never repeated.</param>
    public sealed record Submit(Duration At, int Client, PlannedJob Job, bool Watches, string? Key = null)
        : PlannedOperation(At, Client)
    {
        /// <summary>Whether a submission without a key goes straight to a gate, as over HTTP. The gate then
        /// draws its key; otherwise the client's node does.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool AsksGate { get; init; }
    }

    /// <summary>Repeats an earlier submission with its key.</summary>
    /// <param name="JobOf">Index of that operation.</param>
    /// <param name="IsOther">Whether the payload differs, which is a mistake of the client.</param>
    public sealed record Repeat(Duration At, int Client, int JobOf, bool IsOther)
        : PlannedOperation(At, Client);

    /// <summary>Cancels the job of an earlier operation, or else the newest known one.</summary>
    /// <param name="JobOf">Index of the submitting operation.</param>
    public sealed record Cancel(Duration At, int Client, int JobOf) : PlannedOperation(At, Client)
    {
        /// <summary>The name of a token that may cancel only its own jobs; null for any other user.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Team { get; init; }
    }

    /// <summary>Cancels all jobs, or those of a target or an owner.</summary>
    public sealed record CancelAll(Duration At, int Client, string? Target, string? Owner)
        : PlannedOperation(At, Client);

    public sealed record Get(Duration At, int Client, int JobOf) : PlannedOperation(At, Client)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public JobQuestion Asks { get; init; }
    }

    /// <summary>Asks what <c>drain</c> asks, or <c>drain --undo</c>.</summary>
    public sealed record Drain(Duration At, int Client, string Node, bool IsDraining)
        : PlannedOperation(At, Client);

    /// <summary>An operator has shut down the earlier hosts of a rebuilt datacenter, and says so.</summary>
    public sealed record Dismiss(Duration At, int Client, string Datacenter) : PlannedOperation(At, Client);

    /// <summary>Wipes the disks of these nodes in turn, each at the moment when the cluster allows it.
    /// </summary>
    public sealed record Replace(Duration At, int Client, IReadOnlyList<string> Nodes, AllClear Obeys)
        : PlannedOperation(At, Client);

    /// <summary>Asks what <c>status --cluster</c> asks.</summary>
    public sealed record ClusterStatus(Duration At, int Client) : PlannedOperation(At, Client);

    public sealed record List(Duration At, int Client, int Limit, bool LocalOnly)
        : PlannedOperation(At, Client);
}

/// <summary>What an operator waits for: <c>drain</c>, "no problems", or the probes of all nodes.</summary>
public enum AllClear : byte { Drain, Status, Probes }

/// <summary>What a user asks about a job.</summary>
public enum JobQuestion : byte { Status, Explain, Resume, Route, File, ListByName }

/// <summary>A short form of a job. Its full specification follows from it.</summary>
/// <param name="Datacenters">How many datacenters it uses.</param>
/// <param name="Only">The datacenters that it allows; empty for all.</param>
public sealed record PlannedJob(
    string Name,
    int Datacenters,
    IReadOnlyList<string> Preferred,
    IReadOnlyList<string> Only,
    int? RetryBudget,
    int? RetryBudgetPerWorkflow,
    BestEffortSpec? BestEffort,
    IReadOnlyList<PlannedWorkflow> Workflows)
{
    /// <summary>Its latency targets; null for the default ones.</summary>
    public SloSpec? Slo { get; init; }

    /// <summary>Null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Threshold>? Thresholds { get; init; }

    /// <summary>Numbers of the files that it brings.</summary>
    public IReadOnlyList<int> Files { get; init; } = [];

    /// <summary>Whether its HTTP workflows use a WebSocket.</summary>
    public bool UsesWebSocket { get; init; }

    /// <summary>Of each HTTP workflow.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Iterations { get; init; }

    /// <summary>How long its <c>before</c> steps take; null without any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Duration? Before { get; init; }

    /// <summary>How long its <c>after</c> steps take; null without any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Duration? After { get; init; }

    /// <summary>Its job file. The job then has only its name and its target from this record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LoadJob? Written { get; init; }

    /// <summary>The name of the token that submits it; null without tokens.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Owner { get; init; }

    /// <summary>Whether it comes through an open gate, without a token.</summary>
    public bool IsAnonymous { get; init; }

    /// <summary>Host name of its target.</summary>
    public string Target { get; init; } = PlannedTarget.StandardHost;

    /// <summary>Another job, which a client submits with the same key.</summary>
    [JsonIgnore]
    public PlannedJob Other => this with { Name = Name + "-other" };

    public JobSpec ToSpec() => Written is { } file
        ? JobReading.Read(file, Target) with { Name = Name }
        : BeforeAfterPlans.AddTo(LoadSpec(), this);

    /// <summary>The files that its client sends first.</summary>
    internal List<byte[]> Contents() => Written is { } file
        ? [.. file.Files.Values.Select(Encoding.UTF8.GetBytes)]
        : [.. Files.Select(PlannedFile.ContentOf)];

    private JobSpec LoadSpec() => new(
        Name,
        new DatacenterChoice(Datacenters, Preferred, Only),
        RetryBudget,
        RetryBudgetPerWorkflow,
        BestEffort,
        Slo,
        Thresholds ?? [],
        [
            .. WorkflowParts.Spread(
                [.. Workflows.Select((workflow, index) => WithSteps(workflow.ToSpec(index, Target)))],
                [.. Workflows.Select(workflow => workflow.Workers)])
                .Select(workflow => workflow with { Files = [.. Files.Select(PlannedFile.RefOf)] }),
        ]);

    private WorkflowSpec WithSteps(WorkflowSpec workflow)
    {
        if (workflow.Http is not null) workflow = workflow with { Iterations = Iterations };
        if (!UsesWebSocket || workflow.Http is not { } http) return workflow;
        var request = new RequestSpec("GET", TextTemplate.Literal(http.Url), [], null, [], http.Timeout);
        var step = new StepSpec("socket", request) { WebSocket = new WebSocketSpec(Opens: true, [], null) };
        return workflow with { Scenario = new ScenarioSpec([step], [], [], Seed: 1) };
    }
}

public sealed record PlannedWorkflow(
    WorkflowKind Kind, int Cores, Duration Duration, Duration Timeout, IReadOnlyList<int> DependsOn)
{
    /// <summary>How many workers share it in each datacenter.</summary>
    public int Workers { get; init; } = 1;

    /// <summary>Time to wait after the workflows that it depends on.</summary>
    public Duration? Pause { get; init; }

    internal WorkflowSpec ToSpec(int index, string target) => new(
        $"w{index}",
        Kind,
        Cores,
        Duration,
        Timeout,
        Vus: Kind == WorkflowKind.Exec ? null : 4,
        Rate: null,
        DependsOn,
        Kind == WorkflowKind.Http
            ? new HttpSpec("GET", $"http://{target}/", [], null, [200], Duration.FromSeconds(1))
            : null,
        Kind == WorkflowKind.Exec ? new ExecSpec(["run"]) : null,
        // Every second workflow limits its files, and is retried after its guard killed it.
        Budget: index % 2 == 1 ? new ResourceBudget(null, null, 10_000, RetryKilled: true) : null)
    {
        Pause = Pause,
        Tool = Kind == WorkflowKind.Tool ? new ToolSpec(LoadTool.Wrk, null, $"http://{target}/", []) : null,
    };
}
