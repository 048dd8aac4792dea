using System.Net;
using System.Net.Sockets;
using System.Text;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Http2;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Shell.Generator.WebSockets;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator;

/// <summary>Runs a short load of the same model on a listener of our own before the clock starts, so that the
/// first measured requests do not pay for the compilation of the client.</summary>
internal static class WarmUp
{
    private const long DurationNanoseconds = 40_000_000;
    private const int Vus = 2;
    private const long RateMillis = 2_000_000;

    // Both ends of a connection are files of this process, and the limit of open files may be low.
    private const int ConnectionsMax = 8;

    private const byte CloseFrame = 0x88;
    private const string KeyHeader = "Sec-WebSocket-Key: ";

    public static async Task RunAsync(HttpOrder order)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var own = new HttpOrder(
            "GET", $"http://{listener.LocalEndpoint}/", [], null, [], 1_000_000_000, DurationNanoseconds,
            order.Vus is null ? null : Vus, null, order.RateMillis is null ? null : RateMillis)
        {
            MaxVus = ConnectionsMax,
        };
        using var done = new CancellationTokenSource();
        var accepting = AcceptAsync(listener, done.Token);
        await LoadAsync(own);
        if (order.Scenario?.Contains("\"webSocket\"", StringComparison.Ordinal) == true)
        {
            await LoadAsync(own with
            {
                Scenario = $$"""
                    { "steps": [{ "webSocket": {
                      "url": "{{own.Url}}", "send": "a", "await": { "json": "$" } } }] }
                    """,
            });
        }

        if (order.Scenario?.Contains("\"version\"", StringComparison.Ordinal) == true)
        {
            await LoadAsync(own with
            {
                Scenario = $$"""{ "http": { "version": "2" }, "steps": [{ "url": "{{own.Url}}" }] }""",
            });
        }

        await done.CancelAsync();
        await accepting;
    }

    private static async Task LoadAsync(HttpOrder order)
    {
        if (!HttpLoad.TryCreate(order, new VuRamp(0, Vus), out var load, out var fault))
            throw new InvalidOperationException(fault);
        using (load)
        {
            await load.RunAsync(CancellationToken.None);
            _ = new WorkloadReport(WorkloadNumbers.Of(load.Snapshot()), null, null).ToLine();
        }
    }

    private static async Task AcceptAsync(TcpListener listener, CancellationToken done)
    {
        var connections = new List<Task>();
        try
        {
            while (true) connections.Add(ServeAsync(await listener.AcceptSocketAsync(done)));
        }
        // The client's ends of the connections are closed by now.
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private static async Task ServeAsync(Socket connection)
    {
        var answer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"u8.ToArray();
        var buffer = new byte[4096];
        using var socket = connection;
        // One request is under way at a time and fits one segment; the client's end of the connection ends
        // it.
        try
        {
            var (length, isHttp2) = (0, false);
            while ((length = await socket.ReceiveAsync(buffer)) > 0 && buffer[0] != CloseFrame)
            {
                if (isHttp2 |= buffer.AsSpan(0, length).StartsWith(Http2Session.Preface))
                {
                    await socket.SendAsync(FramesFor(buffer.AsSpan(0, length)));
                    continue;
                }

                var request = Encoding.ASCII.GetString(buffer, 0, length).Split(KeyHeader);
                await socket.SendAsync(request.Length == 1 ? answer : Accept(request[1].Split('\r')[0]));
                // From then on, each answer is a message with a number in it.
                if (request.Length > 1) answer = [0x81, 1, (byte)'1'];
            }
        }
        // The client gave up on a request, on a machine that is very busy; the measured ones start cold then.
        catch (SocketException)
        {
        }
    }

    private static ReadOnlyMemory<byte> FramesFor(ReadOnlySpan<byte> received)
    {
        var frames = new ByteBuffer();
        if (received.StartsWith(Http2Session.Preface))
        {
            Setting.Write(frames, new Setting(Setting.MaxConcurrentStreams, 1));
            received = received[Http2Session.Preface.Length..];
        }

        while (received.Length >= Frame.HeadBytes)
        {
            var frame = Frame.Read(received);
            received = received[Math.Min(received.Length, Frame.HeadBytes + frame.Length)..];
            if (frame.Type != FrameType.Headers) continue;
            // Status 200, and "server: a" in the Huffman code.
            Frame.Write(frames, FrameType.Headers, Frame.EndsHeaders, frame.Stream, [0x88, 0x76, 0x81, 0x1F]);
            Frame.Write(frames, FrameType.Data, Frame.EndsStream, frame.Stream, "ok"u8);
        }

        return frames.Written;
    }

    private static byte[] Accept(string key) => Encoding.ASCII.GetBytes(
        "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
        + $"Sec-WebSocket-Accept: {WebSocketKey.AcceptOf(key)}\r\n\r\n");
}
