using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>What a server did with a request.</summary>
internal enum Fate : byte
{
    /// <summary>It never had the request, or it said that it did not take it.</summary>
    Untaken,

    Taken,

    /// <summary>It had the request, and ended the connection or the stream before its response.</summary>
    Broken,
}

/// <summary>A request that a generator has offered to a socket.</summary>
internal sealed class WireRequest(WireConnection connection, int stream, Moment sent)
{
    public WireConnection Connection => connection;

    /// <summary>Of HTTP/2; 0 for HTTP/1.1.</summary>
    public int Stream => stream;

    public Moment Sent => sent;

    /// <inheritdoc cref="LoggedRequest.Began"/>
    public Instant Earliest { get; set; }

    /// <summary>Its <see cref="LoadJob.StepHeader"/>.</summary>
    public string Step { get; init; } = "";

    public bool ClosesConnection { get; init; }

    /// <summary>With its head; for HTTP/2, of its frames.</summary>
    public long BytesOffered { get; set; }

    /// <summary>Whether the socket has taken all of it.</summary>
    public bool IsWhole { get; set; }

    /// <summary>When the socket last took bytes of its connection before it was whole or left.</summary>
    public Instant LastSent { get; set; }

    public Fate Fate { get; set; }

    /// <summary>Null unless a server has taken it.</summary>
    public LoggedRequest? Logged { get; set; }

    /// <summary>Of the head that the server has written; 0 without one.</summary>
    public int Status { get; set; }

    /// <summary>The first byte of a response, also of an interim one. For HTTP/2, the first head.</summary>
    public Delivery? First { get; set; }

    public Delivery? Head { get; set; }

    /// <summary>Without their framing.</summary>
    public List<Delivery> Body { get; } = [];

    /// <summary>The end of each piece of the site's response.</summary>
    public List<Delivery> Pieces { get; } = [];

    /// <summary>Null unless the server has written the whole response.</summary>
    public Delivery? End { get; set; }

    /// <summary>Whether only the end of the connection ends the response.</summary>
    public bool IsUntilClose { get; set; }

    /// <summary>The server's reset of its stream, in place of a whole response.</summary>
    public Delivery? Refusal { get; set; }

    /// <summary>When the generator reset its stream.</summary>
    public Moment? Reset { get; set; }

    /// <summary>Of the texts that the generator has sent over its WebSocket.</summary>
    public List<(Moment Sent, int Length)> Texts { get; } = [];

    /// <summary>The messages that the server has sent over its WebSocket.</summary>
    public List<(LoggedMessage Message, Delivery Delivery)> Replies { get; } = [];

    /// <summary>When the generator gave up its stream or its connection.</summary>
    public Moment? Left => Reset ?? connection.Closed;

    /// <summary>Whether its connection was made for it.</summary>
    public bool IsFirst => connection.Requests[0] == this;

    /// <summary>Whether it was refused or has met the orderly end of its connection, so that the generator
    /// can be certain that the server has not taken it.</summary>
    public bool IsTurnedAway => Fate == Fate.Untaken && !connection.IsBroken && !connection.IsReset
        && ((!IsFirst && (connection.EndedByServer is not null || connection.Says408))
            || (stream > 0 && (Refusal is not null || connection.IsRetired)));

    /// <summary>Whether the generator has read the end of the response while it still wanted it.</summary>
    public bool IsComplete => WasRead(End);

    /// <summary>When the generator was done with it, at the latest.</summary>
    public Moment Done => (IsComplete ? End!.Read : WasRead(Refusal) ? Refusal!.Read : Left)!;

    /// <summary>Whether the generator has read these bytes before it gave the request up.</summary>
    public bool WasRead(Delivery? delivery) => delivery?.Read is { } read && !(read.At > Reset?.At);

    public override string ToString() =>
        $"'{Step}' on {connection}{(stream == 0 ? "" : $", stream {stream}")} at {sent.At}";
}
