using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>The hosts that a scenario names: in the URLs of its steps, and in its lists of <c>assets</c>.
/// </summary>
/// <remarks>A page or a redirect can name any host, such as production in a copy on staging. So a click, and
/// a redirect that can change something, go only to these hosts or stay on the host of their step.</remarks>
public sealed class NamedHosts
{
    private const int ShownHostMax = 60;

    private readonly List<string> _hosts;

    internal NamedHosts(ScenarioSpec scenario, ValueScope scope)
    {
        var requests = scenario.Steps.Select(step => step.Request).ToList();
        var ofUrls = requests.Select(request => FindHost(request.Url, scope)).OfType<string>();
        var listed = requests.SelectMany(request => request.AssetHosts ?? []);
        _hosts = [.. ofUrls.Concat(listed).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>The end of the error of a click or a redirect that is not allowed.</summary>
    public static string Refuse(PageUrl url) =>
        $"the workflow does not name {ClippedText.Of(url.Host, ShownHostMax)}; list it in 'assets'";

    /// <summary>Whether a redirect may take this request from the host of its step to the URL.</summary>
    public bool AllowsRedirect(string method, bool hasBody, PageUrl to) =>
        (method is "GET" or "HEAD" or "OPTIONS" && !hasBody) || to.IsOnAny(_hosts);

    /// <param name="isOwnPage">Whether the page has come from the host of the step that asked for it.</param>
    internal bool AllowsClick(PageUrl page, bool isOwnPage, PageUrl to) =>
        (isOwnPage && to.HasServerOf(page)) || to.IsOnAny(_hosts);

    // Null if only a run knows it.
    private static string? FindHost(TextTemplate url, ValueScope scope)
    {
        var start = "";
        foreach (var part in url.Parts)
        {
            var text = part.IsName ? scope.ConstantOf(part.Text, withSecrets: true)?.Text : part.Text;
            if (text is null || UrlPath.StartIn(start) >= 0) break;
            start += text;
        }

        if (!start.Contains("://", StringComparison.Ordinal)) return null;
        if (start.StartsWith("ws", StringComparison.OrdinalIgnoreCase)) start = $"http{start[2..]}";
        return new PageUrl(IsTls: false, Host: "", Target: "/").Resolve(start)?.Host;
    }
}
