using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>One attempt to connect, and what became of it.</summary>
internal sealed class WireConnection(int number, int generator, string host, string address, Moment began)
{
    /// <summary>So much of the wait for a lost segment can go unnoticed by the generator.</summary>
    public static readonly Duration Unnoticed = Duration.FromMilliseconds(1);

    /// <summary>The addresses that each generator's machine has.</summary>
    public static readonly IReadOnlyList<string> OwnSources = ["192.0.2.1", "192.0.2.2"];

    /// <summary>Null if the generator has left the choice to the system.</summary>
    public string? Source { get; init; }

    public int Number => number;

    public int Generator => generator;

    /// <summary>The name that has the address, or had it.</summary>
    public string Host => host;

    public string Address => address;

    public Moment Began => began;

    /// <summary>What the generator had closed with its call before; null if that call was another one.
    /// </summary>
    public WireConnection? Follows { get; init; }

    public Duration RoundTrip { get; init; }

    /// <summary>Null if it never was.</summary>
    public Instant? Established { get; set; }

    public bool HasLostSyn { get; set; }

    /// <summary>Whether a segment of it was lost and sent again.</summary>
    public bool HasLoss { get; set; }

    /// <summary>Whether the socket has ever taken less than it was offered.</summary>
    public bool WasFull { get; set; }

    /// <summary>Null without a tunnel.</summary>
    public WireTunnel? Tunnel { get; set; }

    /// <summary>When the server's close or reset reached the open socket.</summary>
    public Instant? EndedByServer { get; set; }

    /// <summary>Whether that was a reset.</summary>
    public bool IsReset { get; set; }

    /// <summary>Whether the server has ended it without regard for what was under way.</summary>
    public bool IsBroken { get; set; }

    /// <summary>Whether the server has said 408 before it closed it for being idle.</summary>
    public bool Says408 { get; set; }

    /// <summary>The first settings of a server of HTTP/2.</summary>
    public Delivery? Greeting { get; set; }

    /// <summary>Whether the generator has sent a ping of HTTP/2.</summary>
    public bool HasPing { get; set; }

    /// <summary>How many streams the server has last allowed; null for HTTP/1.1.</summary>
    public int? StreamsMax { get; set; }

    /// <summary>Whether the server has said that it takes no further request on it.</summary>
    public bool IsRetired { get; set; }

    /// <summary>What the server's <c>Keep-Alive</c> header says; null without one.</summary>
    public Duration? KeepAlive { get; set; }

    /// <summary>By the generator.</summary>
    public Moment? Closed { get; set; }

    /// <summary>How many bytes the generator has read.</summary>
    public long BytesRead { get; set; }

    public List<WireRequest> Requests { get; } = [];

    public override string ToString() => $"connection {number}";
}

/// <param name="Response">Null until the proxy has opened it.</param>
internal sealed record WireTunnel(Moment Asked, Delivery? Response);

/// <summary>Some bytes that a server has written, and when the last of them reached the generator.</summary>
/// <param name="End">The position after them in their connection.</param>
internal sealed record Delivery(long End, int Length)
{
    /// <inheritdoc cref="Turn.ResumesRequests"/>
    public bool ResumesRequests { get; init; }

    /// <summary>From when they could be read; null if the socket was closed by then.</summary>
    public Instant? Arrived { get; set; }

    public Moment? Read { get; set; }

    /// <summary>From when the newest bytes in the socket could be read, at the time of that read.</summary>
    public Instant Newest { get; set; }
}
