using System.Text.Json.Serialization;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Json;

/// <summary>Steps that are not load. They are in no other number of a result.</summary>
/// <param name="Role"><c>before</c>, <c>setup</c> or <c>after</c>.</param>
/// <param name="Workflow">Whose users they prepare; absent for the job's own steps.</param>
public sealed record ApartJson(
    string Role,
    IReadOnlyList<StepJson> Steps,
    IReadOnlyList<CheckJson> Checks,
    IReadOnlyList<ErrorKindJson> ErrorKinds,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    string? Workflow = null)
{
    /// <summary>In the order in which they run; null if there are none.</summary>
    public static IReadOnlyList<ApartJson>? In(JobReport report)
    {
        List<ApartJson> all =
        [
            .. Of(report.Totals, StepRole.Before, "before"),
            .. report.Workflows.SelectMany(row => Of(row, StepRole.Setup, "setup")),
            .. Of(report.Totals, StepRole.After, "after"),
        ];
        return all.Count == 0 ? null : all;
    }

    private static IEnumerable<ApartJson> Of(ReportRow row, StepRole role, string name) =>
        from apart in row.Stats.Apart
        where apart.Role == role
        select new ApartJson(
            name,
            [.. apart.Steps.Select(StepJson.Of)],
            [.. apart.Checks.Select(CheckJson.Of)],
            [.. apart.ErrorKinds.Select(kind => new ErrorKindJson(kind.Kind, kind.Count))],
            row.Workflow);
}
