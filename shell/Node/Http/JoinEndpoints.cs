using System.Diagnostics;
using System.Text.Json;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Joining;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Lets workers join with a token, and renew their certificates.</summary>
internal sealed class JoinEndpoints(WorkerAdmission admission, ILogger logger)
{
    private const string Scheme = "Bearer ";
    private const int BodyBytesMax = 8 * 1024;

    // The limit of connections bounds the sum.
    private readonly RequestBody _body = new(BodyBytesMax, long.MaxValue);

    /// <summary>None if no worker joins at this gate.</summary>
    public static IReadOnlyList<ApiRoute> RoutesOf(WorkerAdmission? admission, ILogger logger)
    {
        if (admission is null) return [];
        var own = new JoinEndpoints(admission, logger);
        return
        [
            new("getAuthority", "GET", JoinClient.Path, "the cluster's CA", own.Guarded(own.OfferAsync))
            {
                Gives = JoinJson.Default.JoinOffer,
                Needs = null,
            },
            new("join", "POST", JoinClient.Path, "a certificate for a worker", own.Guarded(own.JoinAsync))
            {
                Takes = JoinJson.Default.JoinRequest,
                Gives = JoinJson.Default.JoinGrant,
                Needs = null,
                Change = "join",
            },
        ];
    }

    private RequestDelegate Guarded(RequestDelegate handle) => async context =>
    {
        try
        {
            await handle(context);
        }
        // A worker must not take a damaged file for a revoked token.
        catch (ConfigException e)
        {
            JoinLog.FilesUnusable(logger, e.Message.ReplaceLineEndings("; "));
            await Problems.WriteAsync(
                context, Problems.Unavailable("the gate cannot use its files for joining; its log says why"));
        }
    };

    private Task OfferAsync(HttpContext context) =>
        ShortResponse.WriteAsync(context, admission.Offer(), JoinJson.Default.JoinOffer);

    private async Task JoinAsync(HttpContext context)
    {
        var token = context.Request.Headers.Authorization is [{ } value]
            && value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
                ? admission.Find(value[Scheme.Length..].Trim())
                : null;
        if (token is null)
        {
            await RefuseAsync(
                context, "the gate does not know this join token; it was revoked, or the gate's file with "
                + "join tokens is old");
            return;
        }

        // Only the audit log reads this.
        context.Features.Set(new AccessToken(token.Name, AccessRole.Read, token.Sha256));
        var verdict = await _body.UseAsync(
            context.Request, body => AnswerAsync(context, Admit(token, body, context.Connection)));
        if (verdict != RequestBody.Verdict.Complete)
            await AnswerAsync(context, new Admitted.Malformed($"the body is above {BodyBytesMax} bytes"));
    }

    private Admitted Admit(JoinToken token, ReadOnlyMemory<byte> body, ConnectionInfo connection)
    {
        try
        {
            return JsonSerializer.Deserialize(body.Span, JoinJson.Default.JoinRequest) is { } request
                ? admission.Admit(token, request, connection.RemoteIpAddress)
                : new Admitted.Malformed("the body is null");
        }
        catch (JsonException e)
        {
            return new Admitted.Malformed($"the body is not a request to join: {e.Message}");
        }
    }

    private static Task AnswerAsync(HttpContext context, Admitted admitted)
    {
        switch (admitted)
        {
            case Admitted.Granted granted:
                RequestAccess.Tell(context, granted.Id.Name);
                return ShortResponse.WriteAsync(context, granted.Grant, JoinJson.Default.JoinGrant);
            case Admitted.Refused refused:
                return RefuseAsync(context, refused.Reason);
            case Admitted.Malformed malformed:
                return Problems.WriteAsync(
                    context, Problems.Http(StatusCodes.Status400BadRequest, malformed.Reason));
            default:
                throw new UnreachableException($"unhandled {admitted}");
        }
    }

    private static Task RefuseAsync(HttpContext context, string reason)
    {
        context.Response.Headers.WWWAuthenticate = "Bearer realm=\"hyperscale\", error=\"invalid_token\"";
        return Problems.WriteAsync(context, Problems.TokenUnknown() with { Detail = reason });
    }
}
