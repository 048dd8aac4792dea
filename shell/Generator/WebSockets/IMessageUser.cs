namespace Hyperscale.Det.Shell.Generator.WebSockets;

/// <summary>What a user with a WebSocket hears of its connection.</summary>
internal interface IMessageUser
{
    void OnMessage(ReadOnlySpan<byte> message, long now);

    /// <summary>The system has taken all messages that the user wanted to have sent.</summary>
    void OnSent(long now);

    /// <summary>The WebSocket that the user wanted to close is closed.</summary>
    void OnClosed();
}
