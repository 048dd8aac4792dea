using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>What a host must do for a user. The user hears how it ends.</summary>
public enum LoadAction : byte
{
    /// <summary>Send the request of the user's step.</summary>
    Send,

    /// <summary>Forget the user's cookies, then <see cref="Send"/>.</summary>
    SendAsNewVisitor,

    /// <summary>Send the request that the last response redirects to.</summary>
    Follow,

    /// <summary>Send the step's messages over the open WebSocket, and wait for what the step awaits.
    /// </summary>
    Talk,

    CloseWebSocket,

    /// <summary>Add the bytes on the wire to a <see cref="ShownRequest"/>, and pass it on. Nothing is told
    /// back.</summary>
    Show,
}

/// <summary>It is a struct, so that a request costs no memory.</summary>
/// <param name="Shown">Only for <see cref="LoadAction.Show"/>.</param>
public readonly record struct LoadEffect(LoadAction Action, LoadUser User, ShownRequest? Shown = null);

/// <summary>What the machine knows of a request that somebody wants to see.</summary>
/// <param name="After">Since the load began.</param>
/// <param name="WasWritten">Whether the user's last request belongs to it.</param>
public sealed record ShownRequest(SeenRequest Seen, Duration After, bool WasWritten)
{
    /// <summary>The values in the messages that its step has sent; null if it has sent none.</summary>
    public IReadOnlyList<string>? MessageValues { get; init; }
}
