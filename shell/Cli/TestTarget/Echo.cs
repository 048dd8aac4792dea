using System.Net.WebSockets;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Hyperscale.Det.Shell.Cli.TestTarget;

/// <summary>Returns each message of a WebSocket.</summary>
internal static class Echo
{
    private const int BufferBytes = 4096;

    public static bool IsAskedFor(HttpContext context) =>
        context.Request.Headers.Upgrade.Any(value =>
            string.Equals(value, "websocket", StringComparison.OrdinalIgnoreCase));

    /// <summary>Runs until the client closes the WebSocket. A request that is no valid handshake is refused.
    /// </summary>
    /// <param name="onMessage">Is called for each message, and awaited before its response.</param>
    public static Task RunAsync(HttpContext context, Func<Task> onMessage) => new WebSocketMiddleware(
        accepted => AcceptAsync(accepted, onMessage),
        new OptionsWrapper<WebSocketOptions>(new()),
        NullLoggerFactory.Instance).Invoke(context);

    private static async Task AcceptAsync(HttpContext context, Func<Task> onMessage)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        var protocol = context.WebSockets.WebSocketRequestedProtocols.FirstOrDefault();
        using var socket = await context.WebSockets.AcceptWebSocketAsync(protocol);
        try
        {
            await ReturnAllAsync(socket, onMessage);
        }
        // The client has gone without a goodbye.
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
        }
    }

    private static async Task ReturnAllAsync(WebSocket socket, Func<Task> onMessage)
    {
        var buffer = new byte[BufferBytes];
        var isFirst = true;
        while (true)
        {
            var part = await socket.ReceiveAsync(buffer.AsMemory(), CancellationToken.None);
            if (part.MessageType == WebSocketMessageType.Close) break;
            if (isFirst) await onMessage();
            isFirst = part.EndOfMessage;
            await socket.SendAsync(
                buffer.AsMemory(0, part.Count), part.MessageType, part.EndOfMessage, CancellationToken.None);
        }

        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
    }
}
