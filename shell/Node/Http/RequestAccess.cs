using System.Net;
using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Lets in the holders of tokens, or else the node's own user, and logs who changed what.</summary>
internal sealed class RequestAccess(INodeApi node, ApiOptions options, ILogger logger)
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

    /// <summary>Whether the token with which a long request began is gone from the file.</summary>
    public static bool IsRevoked(HttpContext context, AccessTokens? tokens) =>
        tokens is not null && TextOf(context.Request) is { } text && tokens.Find(text) is null;

    /// <summary>The name of its token, if that may cancel only its own jobs.</summary>
    public static string? FindOnlyOwner(HttpContext context) =>
        CallerOf(context) is { CancelsOwnOnly: true } token ? token.Name : null;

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
        if (route.Needs is not { } needed) return null;
        if (options.Tokens is not { } tokens) return options.IsOpen ? null : RefuseOthers(context);

        var text = TextOf(context.Request);
        var token = text is null ? null : tokens.Find(text);
        if (token is null)
        {
            Challenge(context, hasToken: text is not null);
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

    private ProblemJson? RefuseOthers(HttpContext context)
    {
        if (options.OwnSecret is not { } secret) return IsOwnUser(context) ? null : Problems.OtherUser();

        var shown = TextOf(context.Request);
        var isRight = CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(shown ?? ""), Encoding.UTF8.GetBytes(secret));
        if (isRight) return null;

        Challenge(context, hasToken: shown is not null);
        return Problems.OwnSecretNeeded();
    }

    // The kernel is asked once for each connection.
    private static bool IsOwnUser(HttpContext context)
    {
        var admitted = context.Features.GetRequiredFeature<IConnectionItemsFeature>().Items;
        if (admitted.ContainsKey(typeof(IPortGuard))) return true;

        var connection = context.Connection;
        var from = new IPEndPoint(connection.RemoteIpAddress!, connection.RemotePort);
        var to = new IPEndPoint(connection.LocalIpAddress!, connection.LocalPort);
        return PortGuards.OfSystem.IsOwnClient(from, to) && admitted.TryAdd(typeof(IPortGuard), null);
    }

    private static void Challenge(HttpContext context, bool hasToken) =>
        context.Response.Headers.WWWAuthenticate = hasToken
            ? "Bearer realm=\"hyperscale\", error=\"invalid_token\""
            : "Bearer realm=\"hyperscale\"";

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
