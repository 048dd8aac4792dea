using Hyperscale.Det.Reports.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Reports;

/// <summary>Tells of the steps that are not load.</summary>
internal static class ApartLines
{
    public static string Name(ApartJson part) =>
        part.Workflow is { } workflow ? $"{part.Role} of {workflow}" : part.Role;

    /// <summary>Such as <c>setup of shop: 20 requests, 1 error (status 401 1)</c>.</summary>
    public static string Of(ApartJson part)
    {
        var kinds = part.ErrorKinds.Select(kind => $"{kind.Kind} {Figures.Count(kind.Count)}");
        return Figures.Clean(
            $"{Name(part)}: {Figures.Counted(part.Steps.Sum(step => step.Requests), "request")}, "
            + Figures.Counted(part.Steps.Sum(step => step.Errors), "error")
            + (part.ErrorKinds.Count == 0 ? "" : $" ({string.Join(", ", kinds)})"));
    }
}
