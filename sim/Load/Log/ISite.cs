using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>The application of a target. It knows nothing of connections and versions of HTTP.</summary>
internal interface ISite
{
    SiteResponse Respond(SiteRequest request, Instant now);

    /// <summary>What it sends back for a message of a WebSocket.</summary>
    /// <param name="handshake">Has opened the WebSocket.</param>
    IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now);
}

/// <summary>A request as the server has read it.</summary>
/// <param name="Host">The Host header, or the authority of HTTP/2.</param>
/// <param name="Target">Path and query, as they were sent.</param>
/// <param name="Headers">In their order, without Host. Each byte of a value is one character.</param>
internal sealed record SiteRequest(
    string Method, string Host, string Target, IReadOnlyList<(string Name, string Value)> Headers,
    byte[] Body)
{
    /// <summary>Null without that header.</summary>
    public string? Header(string name) => Headers
        .FirstOrDefault(header => header.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
}

/// <param name="Status">101 opens a WebSocket.</param>
/// <param name="Headers">The server adds those that frame the body and keep the connection.</param>
/// <param name="Pieces">Of the body; after 101, the first messages. A stream has several.</param>
internal sealed record SiteResponse(
    int Status, IReadOnlyList<(string Name, string Value)> Headers, IReadOnlyList<SitePiece> Pieces);

/// <param name="After">The pause after the piece before it, or after the head.</param>
internal sealed record SitePiece(Duration After, byte[] Bytes)
{
    /// <summary>Whether it is the payload of a WebSocket's close frame.</summary>
    public bool Closes { get; init; }
}
