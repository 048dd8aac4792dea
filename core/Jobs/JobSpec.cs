using Hyperscale.Det.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>A submitted job: workflows that run in each of the chosen datacenters.</summary>
/// <remarks><c>JobSpecReader</c> returns only valid jobs. A job from another node was validated there, and
/// its size is checked again.</remarks>
public sealed record JobSpec(
    string Name,
    DatacenterChoice Datacenters,
    int? RetryBudget,
    int? RetryBudgetPerWorkflow,
    BestEffortSpec? BestEffort,
    SloSpec? Slo,
    IReadOnlyList<Threshold> Thresholds,
    IReadOnlyList<WorkflowSpec> Workflows)
{
    /// <summary>The files that its workflows use, each once.</summary>
    public IReadOnlyList<JobFileRef> Files => AllWorkflows.Any(workflow => workflow.Files.Count > 0)
        ? [.. AllWorkflows.SelectMany(workflow => workflow.Files).DistinctBy(file => file.Name)]
        : [];

    /// <summary>Steps that run once for the whole job, before its load; null without any.</summary>
    public WorkflowSpec? Before { get; init; }

    /// <summary>Steps that run once for the whole job, after its load; null without any.</summary>
    public WorkflowSpec? After { get; init; }

    /// <summary>What <see cref="Before"/> has extracted. Only datacenters get this.</summary>
    public IReadOnlyList<GivenValue> Given { get; init; } = [];

    /// <summary>Its workflows with <see cref="Before"/> and <see cref="After"/>.</summary>
    public IReadOnlyList<WorkflowSpec> AllWorkflows => Before is null && After is null
        ? Workflows
        : [.. Workflows.Prepend(Before).Append(After).OfType<WorkflowSpec>()];

    /// <summary>How long the job may wait for cores; null for the gates' default.</summary>
    public Duration? MaxWait { get; init; }

    /// <summary>How long a datacenter goes on with the job while no gate answers it; null for no
    /// limit.</summary>
    public Duration? StopWithoutGate { get; init; }

    /// <summary>Which share of a workflow's load may be missing, in millionths; null for the
    /// default.</summary>
    public int? MaxMissingLoad { get; init; }
}

/// <summary>A file that comes with a job.</summary>
/// <param name="Name">Relative to the job file.</param>
/// <param name="Sha256">In lower-case hexadecimal digits.</param>
[Encoded]
public sealed partial record JobFileRef(
    [Field(1, Max = JobLimits.FileNameLengthMax)] string Name,
    [Field(2, Max = 64)] string Sha256,
    [Field(3, Max = FileLimits.BytesMax)] long Bytes)
{
    public FileId Id => new(Sha256, Bytes);

    private void AfterRead(ref FieldReader reader)
    {
        FileId.CheckSha256(ref reader, Sha256);
        // It becomes a path in the workload's directory.
        if (JobFileName.Of(Name) != Name) reader.Fail($"'{Name}' is not a file name");
    }
}

/// <summary>How many datacenters to use. <paramref name="Only"/> excludes all others if it is not
/// empty.</summary>
[Encoded]
public sealed partial record DatacenterChoice(
    [Field(1, Min = 1, Max = JobLimits.DatacentersMax)] int Count,
    [Field(2, CountMax = JobLimits.DatacentersMax, Max = JobLimits.NameLengthMax)]
    IReadOnlyList<string> Preferred,
    [Field(3, CountMax = JobLimits.DatacentersMax, Max = JobLimits.NameLengthMax)]
    IReadOnlyList<string> Only);

/// <summary>Best effort: the job may end without slow datacenters. The deadline counts from when enough of
/// them have started.</summary>
/// <param name="MinDcs">Null for the gates' default.</param>
[Encoded]
public sealed partial record BestEffortSpec(
    [Field(1)] bool Enabled,
    [Field(2, Max = JobLimits.DatacentersMax)] int? MinDcs,
    [Field(3, Max = JobLimits.NanosecondsMax)] Duration? Deadline,
    [Field(4)] bool WaitForAll);

/// <summary>Latency targets of the job, in milliseconds.</summary>
[Encoded]
public sealed partial record SloSpec(
    [Field(1, Min = 1, Max = JobLimits.SloMillisecondsMax)] int? P50Ms,
    [Field(2, Min = 1, Max = JobLimits.SloMillisecondsMax)] int? P95Ms,
    [Field(3, Min = 1, Max = JobLimits.SloMillisecondsMax)] int? P99Ms);
