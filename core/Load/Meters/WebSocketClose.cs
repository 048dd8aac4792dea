using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Tells a server that has finished with a WebSocket from one that drops its user.</summary>
internal static class WebSocketClose
{
    // RFC 6455, section 7.4.1.
    private const int NormalClosure = 1000;
    private const int NoStatus = 1005;

    // A server that has said all closes at once. One that drops a user does so after a timeout.
    private static readonly Duration FarewellWithin = Duration.FromMilliseconds(250);

    /// <param name="status">Null if the server sent no close frame.</param>
    /// <param name="silence">The time since the last message.</param>
    public static bool IsNormal(int? status, Duration silence) =>
        status == NormalClosure || (status == NoStatus && silence <= FarewellWithin);
}
