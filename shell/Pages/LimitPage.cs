using System.Text.Json;
using Hyperscale.Det.Shell.Json;

namespace Hyperscale.Det.Shell.Pages;

/// <summary>The result of a search for a limit as one HTML file.</summary>
internal static class LimitPage
{
    private static readonly string[] Scripts = ["elements.js", "plot.js", "limit.js"];

    public static string Write(LimitJson result) => new HtmlPage(
        $"{result.Name} – limit", Scripts, JsonSerializer.Serialize(result, ApiJson.ForPages.LimitJson)).Text;
}
