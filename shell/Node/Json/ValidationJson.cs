using System.Text.Json.Serialization;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>What checking a job file found.</summary>
/// <param name="Faults">Why it is not valid; empty when it is.</param>
/// <param name="Notes">What is worth knowing of a valid job.</param>
public sealed record ValidationJson(
    bool Valid, IReadOnlyList<FindingJson> Faults, IReadOnlyList<FindingJson> Notes)
{
    /// <summary>The job file, as the command has named it.</summary>
    public string Job { get; init; } = "";

    /// <summary>What the job puts on its target; absent for an invalid job and without http
    /// workflows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LoadJson? Load { get; init; }
}

/// <param name="Path">A JSON path in that file.</param>
/// <param name="File">The job file, or one that it includes.</param>
public sealed record FindingJson(string Path, string Message, string File, int? Line);
