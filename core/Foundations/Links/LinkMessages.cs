using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Links;

/// <summary>What a <see cref="PeerLink"/> learns from its host.</summary>
public abstract record LinkInput
{
    private LinkInput() { }

    public sealed record Tick : LinkInput;

    /// <summary>The node sent a message. The host queues it if the verdict is
    /// <see cref="LinkVerdict.Accepted"/>.</summary>
    /// <param name="IsCall">Whether it is a client's request, which another gate could answer too.</param>
    public sealed record Sent(bool IsCall) : LinkInput
    {
        private static readonly Sent Call = new(IsCall: true);
        private static readonly Sent Other = new(IsCall: false);

        /// <summary>A shared instance, because every message passes here.</summary>
        public static Sent Of(bool isCall) => isCall ? Call : Other;
    }

    /// <summary>The peer answered the dial, and the connection sends from the queue.</summary>
    public sealed record Connected : LinkInput;

    /// <summary>The dial was refused, got no answer, or was cancelled.</summary>
    public sealed record DialFailed : LinkInput;

    /// <summary>The peer opened a connection to this node.</summary>
    public sealed record PeerConnected : LinkInput;

    /// <summary>The connection that sent from the queue has ended.</summary>
    /// <param name="HasSent">Whether it took a message from the queue.</param>
    /// <param name="IsBroken">Whether the network ended it, and not the peer.</param>
    public sealed record Ended(bool HasSent, bool IsBroken) : LinkInput;

    /// <summary>The node stops. It has one more try for the messages that wait.</summary>
    public sealed record Closed : LinkInput;
}

/// <summary>What a <see cref="PeerLink"/> wants done.</summary>
public enum LinkEffect : byte
{
    /// <summary>Opens a connection. <see cref="LinkInput.Connected"/> or <see cref="LinkInput.DialFailed"/>
    /// answers.</summary>
    Dial,

    /// <summary>Lets the dial fail, unless the peer has answered it. A handshake always goes on, or both
    /// nodes could give up theirs.</summary>
    CancelDial,

    /// <summary>Sends over the connection that the peer opened. <see cref="LinkInput.Ended"/>
    /// answers.</summary>
    UseInbound,

    /// <summary>Empties the queue, and tells the node of each call in it that it never left.</summary>
    DropQueue,

    /// <summary>Tells the node that the peer may have missed messages.</summary>
    ReportLoss,

    /// <summary>The link is closed, and nothing more follows.</summary>
    Stop,
}

public enum LinkVerdict : byte
{
    Accepted,

    /// <summary>The message is not queued. The host tells the node at once if it is a call.</summary>
    Refused,
}

/// <summary>The latest connection that the peer opened to this node.</summary>
public interface IInboundView
{
    /// <summary>The time since its last message; null if there is none, or it has ended.</summary>
    Duration? SilentFor { get; }
}
