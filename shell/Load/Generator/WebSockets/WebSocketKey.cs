using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.WebSockets;

/// <summary>Asks a server for a WebSocket, and checks that it has understood (RFC 6455, 4.1).</summary>
internal sealed class WebSocketKey
{
    private const string OfProtocol = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private string _key = "";

    /// <summary>Makes a handshake of a request without a body.</summary>
    public void AddTo(ByteBuffer request, ILoadHost host)
    {
        Span<byte> random = stackalloc byte[16];
        host.FillRandom(random);
        _key = Convert.ToBase64String(random);
        // Its head ends with an empty line.
        request.CutTo(request.Length - 2);
        request.Add("Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"u8);
        request.Add($"Sec-WebSocket-Key: {_key}\r\n\r\n");
    }

    public bool IsAnsweredBy(in ResponseView response) =>
        response.Header("Sec-WebSocket-Accept") == AcceptOf(_key);

    /// <summary>What a server answers to a key.</summary>
    public static string AcceptOf(string key)
    {
#pragma warning disable CA5350 // The protocol says so; it keeps no secret.
        return Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + OfProtocol)));
#pragma warning restore CA5350
    }
}
