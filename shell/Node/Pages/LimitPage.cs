using System.Text.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Pages;

/// <summary>The result of a search for a limit as one HTML file.</summary>
internal static class LimitPage
{
    private static readonly string[] Scripts = ["elements.js", "plot.js", "limit.js"];

    public static string Write(LimitJson result) => new HtmlPage(
        $"{result.Name} – limit", Scripts, JsonSerializer.Serialize(result, ApiJson.ForPages.LimitJson)).Text;
}
