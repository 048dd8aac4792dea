
namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>The routes for load balancers and monitoring. Managers and workers have only these.</summary>
internal sealed class ProbeEndpoints(INodeApi node, ApiMetrics metrics)
{
    public IReadOnlyList<ApiRoute> Routes =>
    [
        new("checkAlive", "GET", "/livez", "200 unless this node is stuck", LivezAsync)
        {
            Gives = ApiBody.Text,
            Needs = null,
        },
        new("checkReady", "GET", "/readyz", "200 if this node can work, else 503 and the reason", ReadyzAsync)
        {
            Gives = ApiBody.Text,
            Needs = null,
        },
        new("getMetrics", "GET", "/metrics", "metrics for Prometheus", MetricsAsync)
        {
            Gives = ApiBody.Text,
        },
    ];

    private Task LivezAsync(HttpContext context) =>
        node.IsStuck ? ReadyzAsync(context) : TextResponse.WriteAsync(context, "alive\n");

    private Task ReadyzAsync(HttpContext context) => node.WhyNotServing is { } reason
        ? Problems.WriteAsync(
            context,
            node is IGateApi
                ? Problems.NotReady(reason)
                : Problems.NotReady(reason) with { Title = "This node is not ready" },
            RetryAfter.Soon)
        : TextResponse.WriteAsync(context, node switch
        {
            { DiskShortage: { } full } => $"ready, but {full}. Free some space on it\n",
            { DiskHangs: true } => "ready, but its disk hangs. Check its device\n",
            _ => "ready\n",
        });

    private Task MetricsAsync(HttpContext context) =>
        TextResponse.WriteAsync(context, metrics.Write(), "text/plain; version=0.0.4; charset=utf-8");
}
