using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>Speaks just enough HTTP/2 to answer with any bytes, which a real server would not send.</summary>
/// <param name="response">The frames for a stream, and whether the connection ends after them.</param>
internal sealed class FrameTarget(Func<int, (byte[] Frames, bool Closes)> response) : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    /// <summary>A whole response. Each character of a header is one byte.</summary>
    public static byte[] FramesOf(int stream, int status, IEnumerable<string> headers, byte[] body)
    {
        var block = headers.Select(header => header.Split(": ", 2)).Prepend([":status", $"{status}"])
            .SelectMany(pair => (byte[])[0, .. Literal(pair[0].ToLowerInvariant()), .. Literal(pair[1])]);
        return [.. Frame(1, 4, stream, [.. block]), .. Frame(0, 1, stream, body)];
    }

    /// <summary>Its URL.</summary>
    public string Start()
    {
        _listener.Start();
        _ = AcceptAsync();
        return $"http://{_listener.LocalEndpoint}";
    }

    public void Dispose() => _listener.Dispose();

    private static byte[] Frame(byte type, byte flags, int stream, byte[] payload) =>
        [.. BigEndian(payload.Length)[1..], type, flags, .. BigEndian(stream), .. payload];

    private static byte[] BigEndian(int number) =>
        BitConverter.GetBytes(IPAddress.HostToNetworkOrder(number));

    // RFC 7541, 5.2, for up to 16,000 bytes.
    private static byte[] Literal(string text)
    {
        var rest = text.Length - 127;
        byte[] length = rest < 0 ? [(byte)text.Length]
            : rest < 128 ? [127, (byte)rest] : [127, (byte)((rest & 127) | 128), (byte)(rest >> 7)];
        return [.. length, .. Encoding.Latin1.GetBytes(text)];
    }

    // Both end with an exception when the client leaves or the test is over.
    private async Task AcceptAsync()
    {
        while (true) _ = ServeAsync(await _listener.AcceptSocketAsync());
    }

    private async Task ServeAsync(Socket socket)
    {
        socket.NoDelay = true;
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        await stream.ReadExactlyAsync(new byte[24]);
        await stream.WriteAsync(Frame(4, 0, 0, []));
        var head = new byte[9];
        while (true)
        {
            await stream.ReadExactlyAsync(head);
            var length = (head[1] << 8) + head[2];
            await stream.ReadExactlyAsync(new byte[length]);
            if (head[3] == 4 && head[4] == 0) await stream.WriteAsync(Frame(4, 1, 0, []));
            if (head[3] == 0 && length > 0) await stream.WriteAsync(Frame(8, 0, 0, BigEndian(length)));
            if (head[3] > 1 || (head[4] & 1) == 0) continue;
            var (frames, closes) = response((head[6] << 16) + (head[7] << 8) + head[8]);
            await stream.WriteAsync(frames);
            if (closes) return;
        }
    }
}
