using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>What a host must do for a user. The user hears how it ends.</summary>
public enum LoadAction : byte
{
    /// <summary>Send the request of a step, or for an asset.</summary>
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
public readonly record struct LoadEffect(LoadAction Action, IRequester Requester, ShownRequest? Shown = null)
{
    public LoadUser User => Requester.User;
}

/// <summary>Has one request at a time under way, and hears exactly once how it ends: a user, or one of its
/// parallel requests.</summary>
public interface IRequester
{
    /// <summary>Has the cookies and the connections.</summary>
    LoadUser User { get; }

    int Step { get; }

    /// <summary>What the texts of that step are filled with.</summary>
    IReadOnlyList<string> Values { get; }

    /// <summary>Whether a response can be shown although its status is 200 to 299.</summary>
    bool MayShowSuccess { get; }

    /// <returns>Why the request cannot be sent with this body; null if it can.</returns>
    string? OnBodyWritten(byte[] body);

    /// <summary>Where the time of a request went. This comes just before the input that ends it.</summary>
    /// <param name="isOpen">Whether the user still has a connection.</param>
    void OnTimed(RequestTiming timing, bool isOpen);

    /// <summary>The response is a redirect that the step follows.</summary>
    void OnRedirected(Response response);

    /// <summary>It has its last response.</summary>
    void OnResponse(Response response, in ResponseView view, ResponseFaults faults, RequestTiming timing);

    /// <summary>The request got no whole response.</summary>
    void OnFailed(string error, RequestTiming timing, Instant at);

    /// <summary>The request got no whole response in time.</summary>
    void OnTimedOut(Duration waited, RequestTiming timing, Instant at);

    /// <summary>A limit of the host kept the request from being sent.</summary>
    void OnRefused(string limit, Instant now);

    /// <summary>The values make no request. What was not sent is none, and no target's log has it.</summary>
    void OnUnsendable(string fault, Instant now);

    /// <summary>The load was stopped in the middle of the request.</summary>
    /// <param name="wasSent">Whether any of it may have left.</param>
    void OnStopped(bool wasSent, RequestTiming timing);
}

/// <summary>What the machine knows of a request that somebody wants to see.</summary>
/// <param name="After">Since the load began.</param>
/// <param name="WasWritten">Whether the user's last request belongs to it.</param>
public sealed record ShownRequest(SeenRequest Seen, Duration After, bool WasWritten)
{
    /// <summary>The values in the messages that its step has sent; null if it has sent none.</summary>
    public IReadOnlyList<string>? MessageValues { get; init; }
}
