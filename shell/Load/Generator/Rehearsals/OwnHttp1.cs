using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Hyperscale.Det.Shell.Load.Generator.WebSockets;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>The warm-up's end of a connection: HTTP/1.1, and what a request can turn it into.</summary>
internal static class OwnHttp1
{
    private const byte TlsHandshake = 0x16;
    private const int HeadBytesMax = 1024 * 1024;

    public static void Serve(Socket socket)
    {
        using var plain = new NetworkStream(socket);
        var first = new byte[1];
        while (socket.Receive(first, SocketFlags.Peek) > 0)
        {
            using var secured = first[0] == TlsHandshake ? OwnTls.Accept(plain) : null;
            if (!Respond(secured ?? plain)) return;
        }
    }

    /// <summary>Reads bytes that nobody needs.</summary>
    public static void Skip(Stream stream, long count)
    {
        var buffer = new byte[4096];
        for (; count > 0; count -= buffer.Length)
            stream.ReadExactly(buffer, 0, (int)Math.Min(count, buffer.Length));
    }

    // True if the connection has become a tunnel.
    private static bool Respond(Stream stream)
    {
        while (ReadHead(stream)?.Split(' ', 3) is [var method, var target, var rest])
        {
            if (method == "CONNECT")
            {
                stream.Write("HTTP/1.1 200 OK\r\n\r\n"u8);
                return true;
            }

            if (method == "PRI")
            {
                OwnHttp2.Serve(stream);
                break;
            }

            if (HeaderOf(rest, "Sec-WebSocket-Key") is { } key)
            {
                ServeWebSocket(stream, key);
                break;
            }

            if (long.TryParse(HeaderOf(rest, "Content-Length"), CultureInfo.InvariantCulture, out var length))
                Skip(stream, length);
            stream.Write(Encoding.Latin1.GetBytes(TextOf(OwnResponse.For(target), method == "HEAD")));
        }

        return false;
    }

    // Byte by byte, because what follows the head can be another protocol.
    private static string? ReadHead(Stream stream)
    {
        var head = new StringBuilder();
        while (head.Length < HeadBytesMax && stream.ReadByte() is >= 0 and var next)
            if (head.Append((char)next) is [.., '\n', '\r', '\n']) return head.ToString();
        return null;
    }

    private static string? HeaderOf(string head, string name) =>
        head.Split($"\n{name}: ") is [_, var rest, ..] ? rest.Split('\r')[0] : null;

    private static string TextOf(OwnResponse response, bool isHead)
    {
        var head = $"HTTP/1.1 {response.Status} OK\r\n";
        for (var i = 0; i < response.Headers.Length; i += 2)
            head += $"{response.Headers[i]}: {response.Headers[i + 1]}\r\n";
        var body = Encoding.Latin1.GetString(response.Body);
        head += response.IsChunked ? "Transfer-Encoding: chunked" : $"Content-Length: {body.Length}";
        if (response.IsChunked) body = $"{body.Length:x}\r\n{body}\r\n0\r\n\r\n";
        return $"{head}\r\n\r\n{(isHead ? "" : body)}";
    }

    // The handshake and each message get two messages: one to await, and one for a later step.
    private static void ServeWebSocket(Stream stream, string key)
    {
        stream.Write(Encoding.ASCII.GetBytes(
            "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + $"Sec-WebSocket-Accept: {WebSocketKey.AcceptOf(key)}\r\n\r\n"));
        var message = $"\u0081{(char)OwnResponse.Document.Length}{OwnResponse.Document}";
        do stream.Write(Encoding.Latin1.GetBytes(message + message));
        while (SkipFrame(stream));
        stream.Write([0x88, 2, 0x03, 0xE8]);
    }

    // RFC 6455, 5.2. False if the client closes.
    private static bool SkipFrame(Stream stream)
    {
        var type = stream.ReadByte();
        if (type < 0) return false;
        long length = stream.ReadByte() & 0x7F;
        var lengthBytes = length switch { 126 => 2, 127 => 8, _ => 0 };
        if (lengthBytes > 0) length = 0;
        for (var i = 0; i < lengthBytes; i++) length = (length << 8) | (long)(stream.ReadByte() & 0xFF);
        // The mask.
        Skip(stream, 4);
        Skip(stream, length);
        return type != 0x88;
    }
}
