using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <param name="Seconds">When it was sent, since 1970; 0 if the recording does not say.</param>
internal sealed record RecordedMessage(double Seconds, JsonObject Step);

/// <summary>Converts a recorded WebSocket: one step opens it, and later ones send its messages.</summary>
internal static class HarWebSocket
{
    // A lively WebSocket must leave room for the requests after it.
    private const int MessagesMax = 64;

    private static readonly string[] OfHandshake =
    [
        "Connection", "Upgrade", "Sec-WebSocket-Key", "Sec-WebSocket-Version", "Sec-WebSocket-Extensions",
        "Sec-WebSocket-Protocol",
    ];

    public static JsonObject Opening(RecordedRequest request, ConvertedJob job)
    {
        var protocol = request.Header("Sec-WebSocket-Protocol");
        Array.ForEach(OfHandshake, request.Remove);
        var fields = RequestParts.StepOf(request, job);
        if (protocol is not null) fields["subprotocol"] = protocol;
        return new JsonObject { ["webSocket"] = fields };
    }

    /// <summary>A step for each text that the browser sent. It waits if an answer followed.</summary>
    public static List<RecordedMessage> Sending(HarEntry entry, ConvertedJob job)
    {
        var (steps, leftOut, name) = (new List<RecordedMessage>(), 0, RawText.Shown(entry.Url!.Path));
        JsonObject? last = null;
        foreach (var message in entry.Messages.Items)
        {
            if (message["type"].Text != "send")
            {
                last?["await"] = true;
                continue;
            }

            var text = message["data"].Text is { } data ? RequestParts.Literal(data) : null;
            var isKept = message["opcode"].Number is null or 1 && steps.Count < MessagesMax
                && text?.Length <= JobLimits.BodyLengthMax && job.TryHold(text);
            last = isKept ? new JsonObject { ["send"] = text } : null;
            if (last is null) leftOut++;
            else steps.Add(new(message["time"].Number ?? 0, new JsonObject { ["webSocket"] = last }));
        }

        if (steps.Count > 0)
            job.Note($"the job sends the messages of the WebSocket {name} uncompressed, and without pauses "
                + "between them");
        else if (leftOut == 0)
            job.Note($"the recording has no message that the browser sent over the WebSocket {name}");
        if (leftOut > 0)
            job.Note($"left out {Figures.Counted(leftOut, "message")} of the WebSocket {name}; a job sends "
                + $"no binary ones, and convert keeps {MessagesMax} of the others");
        return steps;
    }
}
