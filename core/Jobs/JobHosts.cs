namespace Hyperscale.Det.Jobs;

/// <summary>The hosts that a load goes to, each with its port, such as <c>shop.test:443</c>.</summary>
public static class JobHosts
{
    public const int LengthMax = 264;

    /// <summary>Of the note that tells a new job of other load on its hosts.</summary>
    public const string NotePath = "$.target";

    /// <summary>As far as the job file tells. Null stands for a host that a value or a script decides.
    /// </summary>
    public static IEnumerable<string?> List(WorkflowSpec workflow) => workflow.Scenario is { } scenario
        ? scenario.Steps.Where(step => step.WebSocket is not { Opens: false })
            .Select(step => Find(WorkflowUrls.Fill(scenario, step)))
            .Concat(scenario.Steps.SelectMany(step => step.Request.AssetHosts ?? [])
                .SelectMany(host => HasPort(host) ? [host] : new[] { $"{host}:80", $"{host}:443" }))
        : [Find(workflow.Http?.Url ?? workflow.Tool?.Url)];

    /// <inheritdoc cref="List(WorkflowSpec)"/>
    public static IEnumerable<string?> List(JobSpec job) =>
        job.Workflows.Where(workflow => workflow.Part.Index == 0).SelectMany(List);

    /// <summary>Whether any request of the job can go to the target, also one before or after its load.
    /// </summary>
    public static bool MayReach(JobSpec job, string target) => job.AllWorkflows.Any(workflow =>
        List(workflow).Concat(ListProxy(workflow)).Any(host => host is null || Matches(target, host))
        || workflow.Scenario?.Steps.Any(step => step.Request.Redirects > 0) == true
        // Of the tools without a script, hey and siege follow redirects.
        || workflow.Tool is { Script: not null } or { Arguments.Count: > 0 }
            or { Tool: LoadTool.Hey or LoadTool.Siege });

    public static string? Find(string? url)
    {
        if (WorkflowUrls.FindOrigin(url)?.ToLowerInvariant().Split("://") is not [var scheme, var host])
            return null;
        if (!HasPort(host)) host += scheme == "https" ? ":443" : ":80";
        return host.Length <= LengthMax ? host : null;
    }

    /// <summary>Reads a URL or a host as a user types it. It keeps a port only if one is written.</summary>
    /// <returns>Null if the text names no host.</returns>
    public static string? ParseTarget(string text)
    {
        var host = text.Trim().ToLowerInvariant().Split("://", 2)[^1].Split('/', '?', '#')[0].Split('@')[^1];
        var name = HasPort(host) ? host[..host.LastIndexOf(':')] : host;
        var isName = name is ['[', .., ']']
            || (name != "" && name.All(c => char.IsLetterOrDigit(c) || c is '.' or '-' or '_'));
        var isPort = !host.EndsWith(':') && host.Skip(name.Length + 1).All(char.IsAsciiDigit);
        return isName && isPort && host.Length <= LengthMax ? host : null;
    }

    /// <param name="target">From <see cref="ParseTarget"/>. Without a port, it stands for all ports.</param>
    public static bool Matches(string target, string host) =>
        host == target || host.StartsWith($"{target}:", StringComparison.Ordinal);

    private static IEnumerable<string?> ListProxy(WorkflowSpec workflow) =>
        workflow.Scenario is { Proxy: { } proxy } scenario
            ? [Find(WorkflowUrls.Fill(scenario, proxy, isInner: false))]
            : [];

    public static bool HasPort(string host) => host.LastIndexOf(':') > host.LastIndexOf(']');
}
