using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>An order for the generator in flat values, so that a test can change any of them.</summary>
internal sealed record TestConfig(string Url, long DurationNanoseconds, int? Vus, int? Rate)
{
    public string Method { get; init; } = "GET";

    /// <summary>Name, value, name, value ...</summary>
    public IReadOnlyList<string> Headers { get; init; } = [];

    public string? Body { get; init; }

    public IReadOnlyList<int> Expect { get; init; } = [];

    public long TimeoutNanoseconds { get; init; } = 5_000_000_000;

    public long? RampNanoseconds { get; init; }

    public long WarmUpNanoseconds { get; init; }

    /// <summary>In the words of the job file.</summary>
    public string? Scenario { get; init; }

    public int? MaxVus { get; init; }

    public long? Iterations { get; init; }

    public LoadPlace Place { get; init; } = LoadPlace.Only;

    public bool IsOnce { get; init; }

    public IReadOnlyList<string>? AllowedTargets { get; init; }

    public string? FilesDirectory { get; init; }

    public static implicit operator HttpLoadConfig(TestConfig config) => new()
    {
        Workflow = config.ToWorkflow(),
        Datacenter = config.Place.Datacenter,
        AllowedTargets = config.AllowedTargets,
        FilesDirectory = config.FilesDirectory,
    };

    private WorkflowSpec ToWorkflow()
    {
        List<HttpHeader> headers = [.. Headers.Chunk(2).Select(pair => new HttpHeader(pair[0], pair[1]))];
        return new WorkflowSpec(
            "load", WorkflowKind.Http, 1, new Duration(DurationNanoseconds), default, Vus,
            Rate is { } rate ? RequestRate.PerSecond(rate) : null, [],
            new HttpSpec(Method, Url, headers, Body, Expect, new Duration(TimeoutNanoseconds)), null, null)
        {
            Scenario = Scenario is null ? null
                : ScenarioText.Read(Encoding.UTF8.GetBytes(Scenario), out var fault)
                    ?? throw new InvalidDataException(fault),
            Ramp = RampNanoseconds is { } ramp ? new Duration(ramp) : null,
            WarmUp = new Duration(WarmUpNanoseconds),
            MaxVus = MaxVus,
            Iterations = Iterations * Place.Parts,
            Datacenters = Place.Datacenters,
            Part = new WorkflowPart(Place.Part, Place.Parts),
            IsOnce = IsOnce,
        };
    }
}
