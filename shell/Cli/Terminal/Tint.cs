using Spectre.Console;

namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>The colour of a word that says how something stands.</summary>
/// <remarks>"completed" has none: a job also completes if all its requests fail.</remarks>
internal static class Tint
{
    public static Style Of(string word) => word switch
    {
        "running" or "starting" or "passed with errors" => new Style(Color.Yellow),
        "passed" or "ok" or "held" or "recovered" or "not worse" => new Style(Color.Green),
        "worse" or "different: worse" or "not compared" or "not recovered" => new Style(Color.Red),
        "generators" => new Style(Color.Yellow),
        "failed" or "crossed" or "threshold crossed" or "inconclusive" or "lost" => new Style(Color.Red),
        "cancelled" or "cancelling" => new Style(Color.Fuchsia),
        "gone" or "silent" or "no leader" or "no workers" or "no quorum" or "disk full" or "unhealthy"
            or "wrong clock" or "cut off" or "disk hangs" or "failing" => new Style(Color.Red),
        "degraded" or "pressed" or "over budget" or "draining" => new Style(Color.Yellow),
        "merged" or "total" => new Style(decoration: Decoration.Bold),
        _ => Style.Plain,
    };
}
