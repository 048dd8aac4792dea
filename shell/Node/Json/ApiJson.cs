using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Generated readers and writers of everything the HTTP API and the command line exchange as JSON.
/// </summary>
/// <remarks>camelCase names; durations as text such as <c>1m30s</c>; times in ISO 8601, UTC; latencies in
/// milliseconds with the microseconds as decimals. Readers demand every member that is always written and
/// skip members they do not know, so that a newer gate can say more.</remarks>
[JsonSerializable(typeof(AcceptedJson))]
[JsonSerializable(typeof(CancelledJobsJson))]
[JsonSerializable(typeof(ClusterJson))]
[JsonSerializable(typeof(ComparisonJson))]
[JsonSerializable(typeof(DoctorJson))]
[JsonSerializable(typeof(ExplanationJson))]
[JsonSerializable(typeof(FileJson))]
[JsonSerializable(typeof(JobListJson))]
[JsonSerializable(typeof(LimitJson))]
[JsonSerializable(typeof(ProblemJson))]
[JsonSerializable(typeof(ReportJson))]
[JsonSerializable(typeof(RoutingJson))]
[JsonSerializable(typeof(SeriesJson))]
[JsonSerializable(typeof(StatusJson))]
[JsonSerializable(typeof(TroublesJson))]
[JsonSerializable(typeof(ValidationJson))]
[JsonSerializable(typeof(List<ValidationJson>))]
[JsonSerializable(typeof(List<ReportJson>))]
[JsonSerializable(typeof(PreviewJson))]
[JsonSerializable(typeof(VersionJson))]
public sealed partial class ApiJson : JsonSerializerContext
{
    /// <summary>One line, as sent over the network.</summary>
    public static readonly ApiJson Compact = new(Settings(isIndented: false));

    /// <summary>For people and for files that people open.</summary>
    public static readonly ApiJson Indented = new(Settings(isIndented: true));

    /// <summary>For a page: nothing in it can end the element that it is in.</summary>
    public static readonly ApiJson ForPages = new(Settings(isIndented: false, JavaScriptEncoder.Default));

    private static JsonSerializerOptions Settings(bool isIndented, JavaScriptEncoder? encoder = null) => new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = isIndented,
        IndentSize = 2,
        NewLine = "\n",
        // Outside of pages, "p95Ms < 200" may be written as it is.
        Encoder = encoder ?? JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        MaxDepth = 64,
        Converters =
        {
            new JobIdConverter(),
            new WallTimeConverter(),
            new DurationConverter(),
            new LowerCamel<JobState>(),
            new LowerCamel<JobConclusion>(),
            new LowerCamel<BeforeAfterState>(),
            new LowerCamel<SlotPhase>(),
            new LowerCamel<SlotState>(),
            new LowerCamel<WorkflowPhase>(),
            new LowerCamel<AttemptState>(),
            new LowerCamel<DatacenterHealth>(),
            new LowerCamel<DifferenceVerdict>(),
            new LowerCamel<ChangeVerdict>(),
            new LowerCamel<MissingCause>(),
            new LowerCamel<RoutingOutcome>(),
        },
    };
}
