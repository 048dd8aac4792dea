using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Node.Cluster;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>The routes that only the gates of <c>dev</c> have.</summary>
internal sealed class TroubleEndpoints(DevTroubles troubles, EmbeddedCluster cluster)
{
    public const string Path = "/v1/troubles";

    public IReadOnlyList<ApiRoute> Routes =>
    [
        new("beginTrouble", "PUT", Path, "begin a trouble; ?kind=stop&place=dc-a&by=1s", BeginAsync)
        {
            Query = [new("kind", IsRequired: true), new("place", IsRequired: true), new("by")],
            Gives = ApiJson.Compact.TroublesJson,
        },
        new("endTrouble", "DELETE", Path, "end all troubles, or those of ?place=dc-a", EndAsync)
        {
            Query = [new("place")],
            Gives = ApiJson.Compact.TroublesJson,
        },
    ];

    private static Task WriteAsync(HttpContext context, IReadOnlyList<string> all) =>
        ShortResponse.WriteAsync(context, new TroublesJson(all), ApiJson.Compact.TroublesJson);

    private static Task RefuseAsync(HttpContext context, string name, string fault) =>
        Problems.WriteAsync(context, Problems.BadQuery(name, fault));

    private async Task BeginAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var (kind, place, by) = ($"{query["kind"]}", $"{query["place"]}", (string?)query["by"] ?? "1s");
        if (!DevTroubles.Kinds.Contains(kind))
            await RefuseAsync(context, "kind", $"is '{kind}'; use {string.Join(", ", DevTroubles.Kinds)}");
        else if (DevTroubles.FaultOf(cluster, kind, place) is { } fault)
            await RefuseAsync(context, "place", fault);
        else if (!Duration.TryParse(by, out var delay) || delay.ToTimeSpan() > DevTroubles.DelayMax)
            await RefuseAsync(context, "by", $"is '{by}'; use a duration of at most 1m");
        else await WriteAsync(context, await troubles.BeginAsync(cluster, kind, place, delay));
    }

    private async Task EndAsync(HttpContext context)
    {
        var place = (string?)context.Request.Query["place"];
        if (place is not null && DevTroubles.FaultOf(cluster, kind: null, place) is { } fault)
            await RefuseAsync(context, "place", fault);
        else await WriteAsync(context, await troubles.EndAsync(cluster, place));
    }
}
