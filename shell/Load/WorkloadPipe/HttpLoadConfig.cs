using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Load;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Shell.Load.WorkloadPipe;

/// <summary>What an http workload's process is told to do.</summary>
public sealed record HttpLoadConfig
{
    [JsonIgnore]
    public WorkflowSpec Workflow { get; init; } = null!;

    /// <summary>The workflow in the bytes that nodes send each other.</summary>
    public byte[] Encoded
    {
        get
        {
            var writer = new FieldWriter();
            WorkflowSpecFields.Write(writer, Workflow);
            return writer.ToArray();
        }

        init
        {
            var reader = new FieldReader(value);
            Workflow = WorkflowSpecFields.Read(ref reader) ?? throw new InvalidDataException(reader.Fault);
        }
    }

    /// <summary>Which of the job's datacenters this is.</summary>
    public int Datacenter { get; init; }

    /// <summary>Another one gives other random values.</summary>
    public ulong Salt { get; init; }

    /// <summary>Where load may go; null for everywhere.</summary>
    public IReadOnlyList<string>? AllowedTargets { get; init; }

    /// <summary>The address to connect from; null if the job or the system chooses.</summary>
    public string? Source { get; init; }

    /// <summary>Where the job's files are; null if it has none.</summary>
    public string? FilesDirectory { get; init; }

    /// <summary>Null unless the command that has started the worker wants single requests.</summary>
    public RequestLogOrder? RequestLog { get; init; }

    /// <param name="index">Of the workflow in its job.</param>
    /// <param name="entropy">Makes the random values of a job without a seed.</param>
    public static HttpLoadConfig Of(
        WorkflowSpec workflow, int index, int datacenter, int epoch, int attempt, ulong entropy) => new()
        {
            Workflow = workflow,
            Datacenter = datacenter,
            Salt = SharedValues.Salt(workflow, index, epoch, attempt, entropy),
        };

    /// <summary>What its users do, with the values of the job's <c>before</c>.</summary>
    public ScenarioSpec ToScenario()
    {
        var scenario = GivenValue.Fill(Workflow.ToScenario(), Workflow.Given);
        return Source is null ? scenario : scenario with { SourceAddresses = [Source] };
    }

    /// <summary>What the load machine needs of it.</summary>
    public LoadConfig ToLoad(ScenarioSpec scenario) => LoadConfig.Of(
        Workflow, new ScenarioProgram(scenario, Workflow.Lanes, Salt), LoadPlace.Of(Workflow, Datacenter));
}
