using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>The hosts that a scenario names: in the URLs of its steps, and in its lists of <c>assets</c>.
/// </summary>
/// <remarks>A page or a redirect can name any host, such as production in a copy on staging. So a click, and
/// a redirect that can change something, go only to these hosts or stay on the host of their step.</remarks>
public sealed class NamedHosts
{
    private const int ShownHostMax = 60;

    private readonly List<string> _hosts;

    /// <param name="urls">Of the steps, as far as they are known before the load.</param>
    internal NamedHosts(IEnumerable<string> urls, IEnumerable<string> listed) =>
        _hosts = [.. urls.Select(FindHost).OfType<string>().Concat(listed).Distinct(StringComparer.Ordinal)];

    /// <summary>The end of the error of a click or a redirect that is not allowed.</summary>
    public static string Refuse(PageUrl url) =>
        $"the workflow does not name {ClippedText.Of(url.Host, ShownHostMax)}; list it in 'assets'";

    /// <summary>Whether a redirect may take this request from the host of its step to the URL.</summary>
    public bool AllowsRedirect(string method, bool hasBody, PageUrl to) =>
        (method is "GET" or "HEAD" or "OPTIONS" && !hasBody) || to.IsOnAny(_hosts);

    /// <param name="isOwnPage">Whether the page has come from the host of the step that asked for it.</param>
    internal bool AllowsClick(PageUrl page, bool isOwnPage, PageUrl to) =>
        (isOwnPage && to.HasServerOf(page)) || to.IsOnAny(_hosts);

    private static string? FindHost(string url)
    {
        if (!url.Contains("://", StringComparison.Ordinal)) return null;
        if (url.StartsWith("ws", StringComparison.OrdinalIgnoreCase)) url = $"http{url[2..]}";
        return new PageUrl(IsTls: false, Host: "", Target: "/").Resolve(url)?.Host;
    }
}
