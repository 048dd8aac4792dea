using Hyperscale.Det.Kernel;
using Hyperscale.Det.Resources;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Jobs;

public enum WorkflowKind : byte { Http, Exec, Tool }

/// <summary>A workflow. It runs on one worker with <paramref name="Cores"/> cores, after every workflow in
/// <paramref name="DependsOn"/> (indices in the job) has completed.</summary>
/// <param name="Timeout">How long it may take beyond <paramref name="Duration"/> before it counts as
/// hung.</param>
/// <param name="Vus">Virtual users in each datacenter. Kind http has either vus or rate.</param>
/// <param name="Rate">Requests per second in each datacenter.</param>
public sealed record WorkflowSpec(
    string Name,
    WorkflowKind Kind,
    int Cores,
    Duration Duration,
    Duration Timeout,
    int? Vus,
    RequestRate? Rate,
    IReadOnlyList<int> DependsOn,
    HttpSpec? Http,
    ExecSpec? Exec,
    ResourceBudget? Budget)
{
    /// <summary>Time over which the virtual users start evenly; null starts all at once.</summary>
    public Duration? Ramp { get; init; }

    /// <summary>How the load changes; empty for a steady load. <see cref="Vus"/> or <see cref="Rate"/> is its
    /// highest level.</summary>
    public IReadOnlyList<LoadStage> Stages { get; init; } = [];

    /// <summary>Most users at once with a rate; null for the generator's limit.</summary>
    public int? MaxVus { get; init; }

    /// <summary>After how many runs in each datacenter it ends; null if only its duration ends it.</summary>
    public long? Iterations { get; init; }

    /// <summary>Time at the beginning whose requests do not count.</summary>
    public Duration? WarmUp { get; init; }

    /// <summary>Time to wait after the workflows that it depends on.</summary>
    public Duration? Pause { get; init; }

    /// <summary>The steps of its users; null if they repeat the request of <see cref="Http"/>. Otherwise
    /// <see cref="Http"/> is the first step, by which latencies of datacenters are compared.</summary>
    public ScenarioSpec? Scenario { get; init; }

    /// <summary>What the users of a workflow of kind http do.</summary>
    public ScenarioSpec ToScenario() => Scenario ?? Http!.ToScenario();

    /// <summary>How many datacenters run it. So the numbers of users, and the rows that they draw, are unique
    /// in the job.</summary>
    public int Datacenters { get; init; } = 1;

    /// <summary>Its shares of the values that other workflows use too. Only its worker gets them
    /// (<c>SharedValues</c>).</summary>
    public IReadOnlyList<ValueLane> Lanes { get; init; } = [];

    /// <summary>Whether the job wants each retry to begin at the start of the load.</summary>
    public bool RestartsOnRetry { get; init; }

    /// <summary>Whether one user goes once through its steps: it is a job's <c>before</c> or
    /// <c>after</c>.</summary>
    public bool IsOnce { get; init; }

    /// <summary>Whether it is a job's <c>after</c>. One such workflow may run beside the cores of a worker,
    /// so that a job's end waits for no other job.</summary>
    public bool IsAfter => IsOnce && Name == "after";

    /// <summary>What the job's <c>before</c> has extracted for it. Only its worker gets this
    /// (<c>SharedValues</c>).</summary>
    public IReadOnlyList<GivenValue> Given { get; init; } = [];

    /// <summary>Whether a retry goes on where the last attempt stopped. Commands and tools cannot.</summary>
    public bool Resumes => Kind == WorkflowKind.Http && !RestartsOnRetry;

    /// <summary>How many numbers of runs each worker leaves out, so that it sends other values than an
    /// earlier job. For a retry, the manager adds those of the earlier attempts.</summary>
    public long FirstRun { get; init; }

    /// <summary>Whether it sends values that follow from the number of a run and must never repeat.</summary>
    public bool HasUniqueValues => Scenario is { } scenario
        && (scenario.RepeatsUuids || scenario.UniqueValues.Any(one => !scenario.IsPerUser(one.Name)));

    /// <summary>The name of its data whose rows are used only once; null if it has none. The rows of a
    /// setup are not: a retry has the same users.</summary>
    public string? UniqueRows => Scenario?.Data
        .FirstOrDefault(data => data.Pick == RowPick.Unique && !Scenario.IsPerUser(data.Name))?.Name;

    /// <summary>Whether its result keeps samples of failed requests.</summary>
    public bool KeepsFailures { get; init; } = true;

    /// <summary>The files that its workload finds in its directory.</summary>
    public IReadOnlyList<JobFileRef> Files { get; init; } = [];

    /// <summary>Which part of a workflow that several workers share.</summary>
    public WorkflowPart Part { get; init; } = WorkflowPart.Whole;

    /// <summary>The load tool that makes its requests; null for other kinds.</summary>
    public ToolSpec? Tool { get; init; }

    /// <summary>Whether it makes requests that the result counts.</summary>
    public bool MakesLoad => Kind != WorkflowKind.Exec || Exec?.Results is not null;

    /// <summary>Whether a step sends or awaits messages of a WebSocket.</summary>
    public bool UsesWebSockets => Scenario?.Steps.Any(step => step.WebSocket is not null) == true;

    /// <summary>Whether it waits for no other workflow.</summary>
    public bool IsFirst => DependsOn.Count == 0;

    /// <summary>Planned requests of a workflow with a rate, without those of the warm-up. Null for other
    /// workflows, and if a run through the steps can make more or fewer than one.</summary>
    public long? PlannedRequests =>
        Scenario is null or { Steps: [{ Repeat: 1, Condition: null, Branch: null, Request.Redirects: 0 }] }
            ? PlannedRuns
            : null;

    /// <summary>Planned runs through the steps of a workflow with a rate: the first starts at once, the last
    /// before the duration ends. Those of the warm-up do not count. Null for other workflows.</summary>
    public long? PlannedRuns => Kind == WorkflowKind.Http && Rate is { } rate
        ? RunsBefore(Duration, rate) - RunsBefore(WarmUp ?? Duration.Zero, rate)
        : null;

    private long RunsBefore(Duration time, RequestRate rate) =>
        Part.Of(Math.Min(DueBefore(time, rate), Iterations ?? long.MaxValue));

    internal long DueBefore(Duration time, RequestRate rate)
    {
        var last = time.Nanoseconds - 1;
        if (last < 0) return 0;
        return Stages.Count > 0
            ? new LoadCurve(Stages).CountAt(new Duration(last))
            : (long)((Int128)last * rate.Thousandths / 1_000_000_000_000) + 1;
    }
}

/// <summary>One of <paramref name="Count"/> equal parts of a workflow, each on a worker of its own: users and
/// requests number <paramref name="Index"/>, and every <paramref name="Count"/>-th after it.</summary>
public readonly record struct WorkflowPart(int Index, int Count)
{
    public static readonly WorkflowPart Whole = new(0, 1);

    /// <summary>How many of the first <paramref name="all"/> it has.</summary>
    public long Of(long all) => all <= Index ? 0 : ((all - Index - 1) / Count) + 1;
}

[Encoded]
public sealed partial record HttpSpec(
    [Field(1, Max = JobLimits.MethodLengthMax)] string Method,
    [Field(2, Max = JobLimits.UrlLengthMax)] string Url,
    [Field(3, CountMax = JobLimits.HeadersMax)] IReadOnlyList<HttpHeader> Headers,
    [Field(4, Max = JobLimits.BodyLengthMax)] string? Body,
    [Field(5, CountMax = JobLimits.ExpectMax, Max = JobLimits.StatusCodeMax)] IReadOnlyList<int> Expect,
    [Field(6, Max = JobLimits.NanosecondsMax)] Duration Timeout)
{
    /// <summary>One step without a name, which follows no redirect.</summary>
    public ScenarioSpec ToScenario()
    {
        var request = new RequestSpec(
            Method,
            TextTemplate.Literal(Url.Split('#')[0]),
            [.. Headers.Select(header => new TemplateField(header.Name, TextTemplate.Literal(header.Value)))],
            Body is null ? null : new RequestBody.Text(TextTemplate.Literal(Body), IsObject: false),
            Expect,
            Timeout);
        return new ScenarioSpec([new StepSpec("", request)], [], [], Seed: 0);
    }
}

[Encoded]
public sealed partial record HttpHeader(
    [Field(1, Max = JobLimits.HeaderLengthMax)] string Name,
    [Field(2, Max = JobLimits.HeaderLengthMax)] string Value);

/// <param name="Results">File to which the command writes what it has measured; null if it measures
/// nothing.</param>
[Encoded]
public sealed partial record ExecSpec(
    [Field(1, Presence.Required, CountMax = JobLimits.CommandPartsMax, Max = JobLimits.CommandPartLengthMax)]
    IReadOnlyList<string> Command,
    [Field(2, Max = JobLimits.FileNameLengthMax)] string? Results = null);

/// <summary>Resource limits for a workload's process tree.</summary>
/// <param name="CpuPercent">100 is one core; null means the default, here and below.</param>
/// <param name="RetryKilled">Whether to retry an attempt that its guard killed. Off by default, because the
/// next attempt would probably be killed as well.</param>
[Encoded]
public sealed partial record ResourceBudget(
    [Field(1, Min = 1)] int? CpuPercent,
    [Field(2, Min = 1)] long? MemoryBytes,
    [Field(3, Min = 1)] int? FileDescriptors,
    [Field(4, Presence.Optional)] bool RetryKilled = false)
{
    /// <summary>Fills in the defaults.</summary>
    public static ResourceLimits LimitsOf(ResourceBudget? budget) => new(
        budget?.CpuPercent ?? ResourceLimits.Default.CpuPercent,
        budget?.MemoryBytes ?? ResourceLimits.Default.MemoryBytes,
        budget?.FileDescriptors ?? ResourceLimits.Default.FileDescriptors);
}
