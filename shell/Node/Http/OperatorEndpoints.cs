using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>The routes for operators.</summary>
internal sealed class OperatorEndpoints(IGateApi gate, GateCalls calls, ApiOptions options)
{
    private readonly JsonResponse _json = new(options.ReadWithin);

    public IReadOnlyList<ApiRoute> Routes =>
    [
        new("getCluster", "GET", "/v1/cluster", "state of the datacenters and of all nodes", ClusterAsync)
        {
            Gives = ApiJson.Compact.ClusterJson,
        },
        new("drain", "PUT", "/v1/drain", "drain the node ?node=ID: it gets no new work, and ends its work",
            context => DrainAsync(context, isDraining: true))
        {
            Query = [new("node", IsRequired: true)],
            Gives = ApiJson.Compact.ClusterJson,
            Change = "drain",
        },
        new("undrain", "DELETE", "/v1/drain", "let the node ?node=ID work again",
            context => DrainAsync(context, isDraining: false))
        {
            Query = [new("node", IsRequired: true)],
            Gives = ApiJson.Compact.ClusterJson,
            Change = "undrain",
        },
        new("dismiss", "PUT", "/v1/dismiss",
            "say that the earlier hosts of the rebuilt ?datacenter=NAME are off", DismissAsync)
        {
            Query = [new("datacenter", IsRequired: true)],
            Gives = ApiJson.Compact.ClusterJson,
            Change = "dismiss",
        },
        new("getRouting", "GET", "/v1/routing",
            "which datacenters would run a job, and why; ?count=1&cores=1&prefer=a,b&only=c", RoutingAsync)
        {
            Query =
            [
                new("count", "integer"), new("cores", "integer"), new("prefer"), new("only"),
                new("slo", "boolean"),
            ],
            Gives = ApiJson.Compact.RoutingJson,
        },
    ];

    private Task ClusterAsync(HttpContext context) => ClusterAsync(context, ClusterStatus.Request);

    private async Task DrainAsync(HttpContext context, bool isDraining)
    {
        var node = (string?)context.Request.Query["node"] ?? "";
        if (!NodeId.IsValid(node))
        {
            await Problems.WriteAsync(context, Problems.BadQuery("node", $"is '{node}'; use a node's id"));
            return;
        }

        RequestAccess.Tell(context, node);
        var order = new DrainOrder(NodeId.Of(node), isDraining);
        await ClusterAsync(context, ClusterStatus.Request with { Drain = order });
    }

    private Task DismissAsync(HttpContext context)
    {
        var name = (string?)context.Request.Query["datacenter"] ?? "";
        if (gate.Topology.Datacenter(name) is null)
        {
            var all = string.Join(", ", gate.Topology.Datacenters.Select(datacenter => datacenter.Name));
            var fault = $"the cluster has no datacenter '{name}'; it has {all}";
            return Problems.WriteAsync(context, Problems.BadQuery("datacenter", fault));
        }

        RequestAccess.Tell(context, name);
        return ClusterAsync(context, ClusterStatus.Request with { Dismissed = name });
    }

    private async Task ClusterAsync(HttpContext context, ClientRequest.GetCluster request)
    {
        var answer = await calls.AskAsync(request, context.RequestAborted);
        var cluster = ClusterStatus.Create(gate, answer) with
        {
            AllowedTargets = options.AllowedTargets?.Written,
        };
        if (request.Drain is { } order
            && cluster.Draining.Any(node => node.Node == order.Node.Name) != order.IsDraining)
            RequestAccess.TellOutcome(context, isConfirmed: false);
        await _json.WriteAsync(context, cluster, ApiJson.Compact.ClusterJson);
    }

    private async Task RoutingAsync(HttpContext context)
    {
        var query = context.Request.Query;
        if (!TryWhole(query, "count", JobLimits.DatacentersMax, out var count, out var fault)
            || !TryWhole(query, "cores", ProtocolLimits.DatacenterCoresMax, out var cores, out fault)
            || !TryNames(query, "prefer", out var preferred, out fault)
            || !TryNames(query, "only", out var only, out fault))
        {
            await Problems.WriteAsync(context, fault);
            return;
        }

        var hasSlo = false;
        if (query.TryGetValue("slo", out var slo) && !bool.TryParse(slo, out hasSlo))
        {
            await Problems.WriteAsync(context, Problems.BadQuery("slo", $"is '{slo}'; use true or false"));
            return;
        }

        var preview = new ClientRequest.PreviewRoute(new DatacenterChoice(count, preferred, only), cores);
        var answer = await calls.AskAsync(preview with { HasSlo = hasSlo }, context.RequestAborted);
        if (answer is ClientResponse.Routed { Report: var report })
            await _json.WriteAsync(context, RoutingJson.Of(report), ApiJson.Compact.RoutingJson);
        else
            await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    private static bool TryWhole(
        IQueryCollection query, string name, int max, out int value, out ProblemJson fault)
    {
        (value, fault) = (1, null!);
        if (!query.TryGetValue(name, out var texts)) return true;
        if (int.TryParse(texts[0], NumberStyles.None, CultureInfo.InvariantCulture, out value)
            && value >= 1 && value <= max)
            return true;
        fault = Problems.BadQuery(name, $"is '{texts[0]}'; use a whole number from 1 to {max}");
        return false;
    }

    private bool TryNames(
        IQueryCollection query, string name, out IReadOnlyList<string> names, out ProblemJson fault)
    {
        (names, fault) = ([], null!);
        if (!query.TryGetValue(name, out var texts)) return true;
        names = texts[0]!.Split(',', StringSplitOptions.RemoveEmptyEntries);
        var unknown = names.FirstOrDefault(known => gate.Topology.Datacenter(known) is null);
        if (unknown is null && names.Count <= JobLimits.DatacentersMax) return true;
        var all = string.Join(", ", gate.Topology.Datacenters.Select(datacenter => datacenter.Name));
        fault = Problems.BadQuery(name, $"has the unknown datacenter '{unknown}'; use {all}");
        return false;
    }
}
