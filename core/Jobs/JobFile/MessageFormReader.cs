using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the fields <c>binary</c> and <c>heartbeat</c> of a WebSocket.</summary>
internal static class MessageFormReader
{
    public static WebSocketSpec AddTo(WebSocketSpec socket, JsonFields fields) =>
        WithBinary(socket, fields) with { Heartbeat = ReadHeartbeat(fields) };

    private static WebSocketSpec WithBinary(WebSocketSpec socket, JsonFields fields)
    {
        if (fields.Find("binary") is not { } at) return socket;

        socket = socket with { Binary = (BinaryForm?)at.Choice() };
        if (socket.Sends is []) at.Fault("needs send; binary messages of the server need no field");
        var constants = socket.Sends.Select(message => message.Value).Where(text => !text.HasNames);
        if (socket.IsEncoded && constants.Any(text => socket.Decode(text.Written) is null))
            fields.Find("send")?.Fault($"is not written in {at.Scalar()}; correct it, or use binary: text");
        return socket;
    }

    private static Heartbeat? ReadHeartbeat(JsonFields socket)
    {
        if (socket.Find("heartbeat") is not { } at || at.Fields() is not { } fields) return null;
        if (socket.Find("url") is null)
            at.Fault("holds for a whole WebSocket; move it to the step that has the url");

        var heartbeat = new Heartbeat(ReadText("ping"), ReadText("pong"));
        if (heartbeat.Ping is not "" && heartbeat.Ping.All(letter => letter == '*'))
            fields.Find("ping")?.Fault("would take every message; write what a heartbeat has");
        return heartbeat;

        string ReadText(string name) =>
            fields.Require(name) is { } text ? (text.IsNumber ? text.Scalar() : text.Filled()) ?? "" : "";
    }
}
