using System.Diagnostics;
using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Takes the files that jobs use.</summary>
internal sealed class FileEndpoints(GateCalls gate)
{
    /// <summary>Files of all requests together that are in memory at once.</summary>
    private const long TotalBytesMax = 4L * FileLimits.BytesMax;

    private readonly RequestBody _body = new(FileLimits.BytesMax, TotalBytesMax);

    public IReadOnlyList<ApiRoute> Routes =>
    [
        new("putFile", "PUT", "/v1/files/{sha256}", "keep a file for the jobs that list it", PutAsync)
        {
            Takes = new("application/octet-stream"),
            Gives = ApiJson.Compact.FileJson,
            Needs = AccessRole.Submit,
            Change = "send-file",
        },
        new("findFile", "GET", "/v1/files/{sha256}", "200 if the gates have this file, else 404", FindAsync)
        {
            Gives = ApiJson.Compact.FileJson,
        },
    ];

    private async Task PutAsync(HttpContext context)
    {
        if (await Sha256Of(context) is not { } sha256) return;
        var verdict = await _body.UseAsync(context.Request, body => KeepAsync(context, sha256, body));
        switch (verdict)
        {
            case RequestBody.Verdict.Complete:
                break;
            case RequestBody.Verdict.TooLarge:
                await Problems.WriteAsync(context, Problems.FileTooLarge());
                break;
            case RequestBody.Verdict.NoRoom:
                await Problems.WriteAsync(
                    context, Problems.Unavailable("too many uploads at this gate"), RetryAfter.Soon);
                break;
            default:
                throw new UnreachableException($"unhandled {verdict}");
        }
    }

    private async Task KeepAsync(HttpContext context, string sha256, ReadOnlyMemory<byte> body)
    {
        var found = Convert.ToHexStringLower(SHA256.HashData(body.Span));
        if (found != sha256)
        {
            await Problems.WriteAsync(context, Problems.WrongSha256(sha256, found));
            return;
        }

        var file = new FileId(sha256, body.Length);
        var next = 0L;
        while (true)
        {
            var piece = body.Slice((int)next, (int)Math.Min(FileLimits.PieceBytes, body.Length - next));
            var answer = await gate.AskAsync(
                new ClientRequest.KeepFile(file, next, piece), context.RequestAborted);
            if (answer is ClientResponse.FileHeld { IsKept: false } held)
            {
                next = held.Bytes;
                continue;
            }

            await AnswerAsync(context, sha256, answer);
            return;
        }
    }

    private async Task FindAsync(HttpContext context)
    {
        if (await Sha256Of(context) is not { } sha256) return;
        var answer = await gate.AskAsync(new ClientRequest.FindFile(sha256), context.RequestAborted);
        await AnswerAsync(context, sha256, answer);
    }

    private static Task AnswerAsync(HttpContext context, string sha256, ClientResponse answer)
    {
        if (answer is not ClientResponse.FileHeld held)
            return Problems.WriteAsync(context, answer, Problems.Unanswered);
        return held.IsKept
            ? ShortResponse.WriteAsync(context, new FileJson(sha256, held.Bytes), ApiJson.Compact.FileJson)
            : Problems.WriteAsync(context, Problems.FileNotFound(sha256));
    }

    private static async Task<string?> Sha256Of(HttpContext context)
    {
        var text = ((string)context.Request.RouteValues["sha256"]!).ToLowerInvariant();
        if (FileId.IsSha256(text))
        {
            RequestAccess.Tell(context, text);
            return text;
        }

        await Problems.WriteAsync(context, Problems.BadSha256(text));
        return null;
    }
}
