using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Where the load of a job goes, as far as its file says.</summary>
internal static class JobTargets
{
    /// <summary>Scheme, host and port of each, in the order of the job file.</summary>
    public static List<string> Of(JobStatus status) =>
    [
        .. status.Spec.Workflows.SelectMany(workflow => Of(workflow, status.IsMasked))
            .Distinct(StringComparer.OrdinalIgnoreCase),
    ];

    /// <inheritdoc cref="Of(JobStatus)"/>
    public static IEnumerable<string> Of(WorkflowSpec workflow, bool isMasked) =>
        UrlsOf(workflow, isMasked).Select(WorkflowUrls.FindOrigin).OfType<string>()
            .Distinct(StringComparer.OrdinalIgnoreCase);

    // The first request of a scenario has its constants filled in, and only the owner may see these.
    private static IEnumerable<string?> UrlsOf(WorkflowSpec workflow, bool isMasked) =>
        workflow.Scenario is not { } scenario ? [workflow.Http?.Url ?? workflow.Tool?.Url]
        : scenario.Steps.Where(step => !step.IsSetup)
            .Select(step => step.Request.Url.Fill(_ => WorkflowUrls.Unknown))
            .Prepend(isMasked ? null : workflow.Http?.Url);
}
