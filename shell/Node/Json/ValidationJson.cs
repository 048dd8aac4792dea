using System.Text.Json.Serialization;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>What checking a job file found.</summary>
/// <param name="Faults">Why it is not valid; empty when it is.</param>
/// <param name="Notes">What is worth knowing of a valid job.</param>
public sealed record ValidationJson(
    bool Valid, IReadOnlyList<FaultJson> Faults, IReadOnlyList<FaultJson> Notes)
{
    /// <summary>What the job puts on its target; absent for an invalid job and without http
    /// workflows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LoadJson? Load { get; init; }
}
