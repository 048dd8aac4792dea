using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Asks each request for its token, and logs who changed what.</summary>
/// <param name="tokens">Null if everybody may use the API.</param>
internal sealed class RequestAccess(INodeApi node, AccessTokens? tokens, ILogger logger)
{
    private const string Scheme = "Bearer ";
    private const string Nothing = "-";

    // The journal of systemd splits longer lines.
    private const int JobsMax = 2000;

    /// <summary>Whose request it is; null without tokens.</summary>
    public static AccessToken? CallerOf(HttpContext context) => context.Features.Get<AccessToken>();

    /// <summary>The name of its token, or else its address.</summary>
    public static string DescribeCaller(HttpContext context) =>
        CallerOf(context)?.Name ?? AddressOf(context.Connection);

    /// <summary>Null if the caller may cancel the jobs of this owner.</summary>
    public static ProblemJson? RefuseCancel(HttpContext context, string? owner) =>
        CallerOf(context) is { } token && !token.Rights.Covers(owner) ? Problems.NotOwner(token.Name) : null;

    /// <summary>Tells the audit log what the request is about.</summary>
    public static void Tell(HttpContext context, string subject) =>
        context.Features.Set(new Subject(subject));

    /// <summary>Tells the audit log why nothing came of the request.</summary>
    public static void Tell(HttpContext context, ProblemJson problem) => context.Features.Set(problem);

    /// <summary>Tells the audit log what came of a request that got no error.</summary>
    /// <param name="jobs">Those that a cancellation of many jobs has cancelled.</param>
    public static void TellOutcome(HttpContext context, bool isConfirmed, List<JobId>? jobs = null) =>
        context.Features.Set(new Outcome(isConfirmed, jobs));

    /// <summary>Why the request is refused; null if it may go on.</summary>
    public ProblemJson? Refuse(HttpContext context, ApiRoute route)
    {
        if (tokens is null || route.Needs is not { } needed) return null;
        var text = TextOf(context.Request);
        var token = text is null ? null : tokens.Find(text);
        if (token is null)
        {
            context.Response.Headers.WWWAuthenticate = text is null
                ? "Bearer realm=\"hyperscale\""
                : "Bearer realm=\"hyperscale\", error=\"invalid_token\"";
            return text is null ? Problems.TokenNeeded() : Problems.TokenUnknown();
        }

        context.Features.Set(token);
        return token.Role >= needed
            ? null
            : Problems.RoleNeeded(AccessRoles.Word(needed), token.Name, AccessRoles.Word(token.Role));
    }

    /// <summary>Logs a request that was to change something, once it has its answer.</summary>
    public void Log(HttpContext context, ApiRoute? route)
    {
        if (route?.Change is not { } change) return;
        ShellLog.Changed(
            logger, node.Id, change, CallerOf(context)?.Name ?? Nothing, AddressOf(context.Connection),
            context.Features.Get<Subject>()?.Text ?? Nothing, ResultOf(context),
            context.Features.Get<Outcome>()?.Jobs is { } jobs ? $" jobs={Join(jobs)}" : "");
    }

    // The scheme's case does not count (RFC 9110, 11.1).
    private static string? TextOf(HttpRequest request) =>
        request.Headers.Authorization is [{ } value]
        && value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? value[Scheme.Length..].Trim()
            : null;

    private static string AddressOf(ConnectionInfo connection)
    {
        var address = connection.RemoteIpAddress ?? IPAddress.None;
        return (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
    }

    private static string ResultOf(HttpContext context)
    {
        if (context.Features.Get<ProblemJson>() is { } problem)
            return problem.Type[Problems.TypePrefix.Length..];
        if (context.Features.Get<Outcome>() is { IsConfirmed: false }) return "unconfirmed";
        return context.RequestAborted.IsCancellationRequested ? "client-gone" : "ok";
    }

    private static string Join(List<JobId> jobs) => jobs.Count == 0
        ? Nothing
        : string.Join(',', jobs.Take(JobsMax)) + (jobs.Count > JobsMax ? $",+{jobs.Count - JobsMax}" : "");

    private sealed record Subject(string Text);

    private sealed record Outcome(bool IsConfirmed, List<JobId>? Jobs);
}
