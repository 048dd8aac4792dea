using System.Text;
using System.Text.Json.Serialization;
using Hyperscale.Det.JobCodec;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Shell.WorkloadPipe;

/// <summary>What an http workload's process is told to do.</summary>
/// <param name="Headers">Name, value, name, value ...</param>
/// <param name="Expect">Statuses that are no error; empty for 200 to 399.</param>
/// <param name="RateMillis">Requests started in 1000 seconds.</param>
internal sealed record HttpOrder(
    string Method,
    string Url,
    IReadOnlyList<string> Headers,
    string? Body,
    IReadOnlyList<int> Expect,
    long TimeoutNanoseconds,
    long DurationNanoseconds,
    int? Vus,
    long? RampNanoseconds,
    long? RateMillis)
{
    /// <summary>The steps of its users, in the words of the job file; null for a load of one
    /// request.</summary>
    public string? Scenario { get; init; }

    /// <summary>Where load may go; null for everywhere.</summary>
    public IReadOnlyList<string>? AllowedTargets { get; init; }

    /// <summary>Where the job's files are; null if it has none.</summary>
    public string? FilesDirectory { get; init; }

    /// <summary>How the load changes: nanoseconds, level, nanoseconds, level ...</summary>
    public IReadOnlyList<long> Stages { get; init; } = [];

    /// <summary>Most users at once with a rate.</summary>
    public int? MaxVus { get; init; }

    /// <summary>What begins so early does not count.</summary>
    public long WarmUpNanoseconds { get; init; }

    /// <summary>After how many runs this worker's load ends; null if only time ends it.</summary>
    public long? Iterations { get; init; }

    public RunPlace Place { get; init; } = RunPlace.Only;

    /// <summary>Its shares of values that other workflows use too.</summary>
    public IReadOnlyList<ValueLane> Lanes { get; init; } = [];

    /// <summary>How many numbers of runs earlier attempts have used or skipped.</summary>
    public long FirstRun { get; init; }

    /// <summary>Whether one user goes once through the steps, and the load reports what they
    /// extract.</summary>
    public bool IsOnce { get; init; }

    /// <summary>What the job's <c>before</c> has extracted.</summary>
    public IReadOnlyList<GivenValue> Given { get; init; } = [];

    /// <summary>Another one gives other random values.</summary>
    public ulong Salt { get; init; }

    public bool KeepsFailures { get; init; } = true;

    [JsonIgnore]
    public LoadCurve? Curve => Stages.Count == 0
        ? null
        : new LoadCurve(
            [.. Stages.Chunk(2).Select(stage => new LoadStage(new Duration(stage[0]), stage[1]))]);

    /// <param name="index">Of the workflow in its job.</param>
    /// <param name="datacenter">Which of the job's datacenters this is.</param>
    /// <param name="entropy">Makes the random values of a job without a seed.</param>
    public static HttpOrder Of(
        WorkflowSpec workflow, int index, int datacenter, int epoch, int attempt, ulong entropy) => new(
            workflow.Http!.Method,
            workflow.Http.Url,
            [.. workflow.Http.Headers.SelectMany(h => new[] { h.Name, h.Value })],
            workflow.Http.Body,
            workflow.Http.Expect,
            workflow.Http.Timeout.Nanoseconds,
            workflow.Duration.Nanoseconds,
            workflow.Vus,
            workflow.Ramp?.Nanoseconds,
            workflow.Rate?.Thousandths)
        {
            Scenario = workflow.Scenario is { } scenario
                ? Encoding.UTF8.GetString(ScenarioText.Of(scenario))
                : null,
            Stages =
                [.. workflow.Stages.SelectMany(stage => new[] { stage.Duration.Nanoseconds, stage.Level })],
            MaxVus = workflow.MaxVus,
            Iterations = workflow.Iterations is { } runs ? workflow.Part.Of(runs) : null,
            WarmUpNanoseconds = workflow.WarmUp?.Nanoseconds ?? 0,
            Place = new(datacenter, workflow.Datacenters, workflow.Part.Index, workflow.Part.Count),
            Lanes = workflow.Lanes,
            FirstRun = workflow.FirstRun,
            IsOnce = workflow.IsOnce,
            Given = workflow.Given,
            Salt = SharedValues.Salt(workflow, index, epoch, attempt, entropy),
            KeepsFailures = workflow.KeepsFailures,
        };

    /// <summary>What the load machine needs of it.</summary>
    public LoadOrder ToLoad(ScenarioSpec scenario) =>
        new(new ScenarioProgram(scenario, Lanes, Salt), new Duration(DurationNanoseconds))
        {
            IsPlain = Scenario is null,
            Vus = Vus,
            Ramp = new Duration(RampNanoseconds ?? 0),
            RateMillis = RateMillis,
            Curve = Curve,
            MaxVus = MaxVus,
            WarmUp = new Duration(WarmUpNanoseconds),
            Iterations = Iterations,
            Place = Place,
            FirstRun = FirstRun,
            IsOnce = IsOnce,
            KeepsFailures = KeepsFailures,
        };
}
