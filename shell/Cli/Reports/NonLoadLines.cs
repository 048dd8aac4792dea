using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>Tells of the steps that are not load.</summary>
internal static class NonLoadLines
{
    public static string Name(NonLoadJson part) =>
        part.Workflow is { } workflow ? $"{part.Role} of {workflow}" : part.Role;

    /// <summary>Such as <c>setup of shop: 20 requests, 1 error</c>.</summary>
    public static string Of(NonLoadJson part) =>
        $"{Name(part)}: {Figures.Counted(part.Steps.Sum(step => step.Requests), "request")}, "
        + Figures.Counted(part.Steps.Sum(step => step.Errors), "error");
}
