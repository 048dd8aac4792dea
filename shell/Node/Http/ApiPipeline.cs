using System.Diagnostics;
using System.Net;
using System.Text;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Node.Pages;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Sends each request to its route, counts it, and turns every error into an answer.</summary>
internal sealed class ApiPipeline(
    INodeApi node,
    RequestAccess access,
    ApiMetrics metrics,
    IReadOnlyList<ApiRoute> routes,
    ILogger logger)
{
    private const string UnknownRoute = "unknown";

    private static readonly HtmlPage Page = new("Hyperscale", HtmlReport.Scripts);

    private readonly IReadOnlyList<string> _known =
        [.. routes.Select(route => $"{route.Method} {route.Pattern}").Prepend("GET /")];

    public void Build(WebApplication app)
    {
        app.Use(AnswerAsync);
        Map(app, new("index", "GET", "/", "this list", IndexAsync) { Gives = ApiBody.Text, Needs = null });
        foreach (var route in routes) Map(app, route);
    }

    private void Map(WebApplication app, ApiRoute route) =>
        app.MapMethods(route.Pattern, route.Methods, context => HandleAsync(context, route))
            .WithMetadata(route);

    private Task HandleAsync(HttpContext context, ApiRoute route)
    {
        if (access.Refuse(context, route) is { } refusal) return Problems.WriteAsync(context, refusal);
        // Without this check, a misspelt parameter would be ignored silently.
        foreach (var (name, values) in context.Request.Query)
        {
            if (route.Query.All(known => known.Name != name))
            {
                return Problems.WriteAsync(context, Problems.BadQuery(name, route.Query.Count == 0
                    ? "is unknown; this path takes no query parameters"
                    : $"is unknown; this path takes {string.Join(", ", route.Query.Select(q => q.Name))}"));
            }

            if (values.Count > 1)
                return Problems.WriteAsync(context, Problems.BadQuery(name, "is given more than once"));
        }

        return route.Handle(context);
    }

    private async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        var started = Stopwatch.GetTimestamp();
        context.Response.Headers.XContentTypeOptions = "nosniff";
        context.Response.Headers.CacheControl = "no-store";
        try
        {
            if (IsForeign(context))
                await Problems.WriteAsync(context, Problems.ForeignHost(context.Request.Host.Host));
            else
                await next(context);
            await ExplainAsync(context);
        }
        catch (Exception e)
        {
            await OnFailedAsync(context, e);
        }

        access.Log(context, RouteOf(context));
        Count(context, Stopwatch.GetElapsedTime(started));
    }

    // Protects against DNS rebinding: a web page can point its own host name at 127.0.0.1, and whoever can
    // submit jobs can run commands. So a loopback address accepts only "localhost" and IP addresses.
    private static bool IsForeign(HttpContext context) =>
        context.Connection.LocalIpAddress is { } local
        && IPAddress.IsLoopback(local)
        && context.Request.Host is { HasValue: true, Host: var host }
        && !host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        && !IPAddress.TryParse(host, out _);

    /// <summary>Adds an explanation where routing answered with only a status 404 or 405.</summary>
    private Task ExplainAsync(HttpContext context)
    {
        if (context.Response.HasStarted || RouteOf(context) is not null) return Task.CompletedTask;
        var (method, path) = (context.Request.Method, context.Request.Path.Value ?? "");
        return context.Response.StatusCode switch
        {
            StatusCodes.Status404NotFound => Problems.WriteAsync(context, Problems.UnknownPath(path, _known)),
            StatusCodes.Status405MethodNotAllowed => Problems.WriteAsync(
                context,
                Problems.WrongMethod(method, path, context.Response.Headers.Allow.ToString().Split(", "))),
            _ => Task.CompletedTask,
        };
    }

    private async Task OnFailedAsync(HttpContext context, Exception cause)
    {
        // The client is gone, or too slow to read an answer.
        if (cause is ClientTooSlowException || context.RequestAborted.IsCancellationRequested) return;
        var problem = cause is BadHttpRequestException bad
            ? Problems.Http(bad.StatusCode, bad.Message)
            : Problems.Internal();
        if (cause is not BadHttpRequestException)
        {
            // As it was sent: decoded, it could begin a new line of the log.
            var path = context.Request.Path.ToUriComponent();
            ShellLog.RequestFailed(logger, node.Id, context.Request.Method, path, cause);
        }

        if (context.Response.HasStarted) context.Abort();
        else await AnswerInsteadAsync(context, problem);
    }

    private static Task AnswerInsteadAsync(HttpContext context, ProblemJson problem)
    {
        context.Response.Headers.Location = default;
        context.Response.Headers.Connection = "close";
        return Problems.WriteAsync(context, problem);
    }

    private void Count(HttpContext context, TimeSpan elapsed)
    {
        var route = RouteOf(context);
        var isGone = context.RequestAborted.IsCancellationRequested && !context.Response.HasStarted;
        metrics.OnAnswered(
            route is null ? UnknownRoute : $"{route.Method} {route.Pattern}",
            isGone ? StatusCodes.Status499ClientClosedRequest : context.Response.StatusCode,
            route?.IsStream == true ? null : elapsed);
    }

    private static ApiRoute? RouteOf(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<ApiRoute>();

    // Browsers ask for HTML; other clients get the list of routes as text.
    private Task IndexAsync(HttpContext context)
    {
        context.Response.Headers.Vary = "Accept";
        var accepted = context.Request.Headers.Accept.ToString();
        if (node is IGateApi && accepted.Contains("text/html", StringComparison.OrdinalIgnoreCase))
        {
            context.Response.Headers.ContentSecurityPolicy = $"{Page.Policy}; frame-ancestors 'none'";
            return TextResponse.WriteAsync(context, Page.Text, "text/html; charset=utf-8");
        }

        var text = new StringBuilder("Hyperscale.Det: HTTP API of ");
        text.Append($"{node.Id} in cluster {node.Topology.ClusterId}\n\n");
        foreach (var route in routes) text.Append($"{route.Method,-6} {route.Pattern,-24} {route.Summary}\n");
        text.Append("\nErrors are application/problem+json (RFC 9457).\n");
        return TextResponse.WriteAsync(context, text.ToString());
    }
}
