using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>One line of a target's log: a request that a server has taken, and what became of it.</summary>
/// <param name="Generator">Which of the world's generators has sent it.</param>
/// <param name="Sent">When that generator gave the first byte to its socket.</param>
internal sealed record LoggedRequest(int Generator, Instant Sent, SiteRequest Request)
{
    /// <summary>The generator cannot have begun it before this. It may have waited for a name or a
    /// connection, or have been turned away once.</summary>
    public Instant Began { get; set; }

    /// <summary>Whether the server has answered before it had the body. The request then has none.</summary>
    public bool IsAnsweredEarly { get; set; }

    /// <summary>Null if the server never began one. A broken server answers in place of its site.</summary>
    public SiteResponse? Response { get; set; }

    /// <summary>When the head, and then each whole piece, reached the generator's open socket.</summary>
    public List<Instant> Arrivals { get; } = [];

    /// <summary>When the end of the response reached the generator's open socket; null if it never did.
    /// </summary>
    public Instant? Answered { get; set; }

    /// <summary>What went over the WebSocket that it has opened, in the server's order.</summary>
    public List<LoggedMessage> Messages { get; } = [];
}

internal sealed record LoggedMessage(bool IsFromServer, byte[] Bytes)
{
    public bool IsBinary { get; init; }

    /// <summary>When the generator sent it, or when it reached the generator's open socket; null if it never
    /// did.</summary>
    public Instant? AtGenerator { get; set; }
}
