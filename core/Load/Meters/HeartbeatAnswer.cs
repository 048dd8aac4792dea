using System.Text;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Knows the heartbeats of one step's WebSockets, and their answer.</summary>
internal sealed class HeartbeatAnswer(Heartbeat heartbeat, int step)
{
    // What stands before, between and after the stars.
    private readonly byte[][] _pieces = [.. heartbeat.Ping.Split('*').Select(Encoding.UTF8.GetBytes)];
    private readonly byte[] _pong = Encoding.UTF8.GetBytes(heartbeat.Pong);

    /// <summary>Null for another message. The answer is traffic of the step, and no request.</summary>
    public byte[]? Answer(ReadOnlySpan<byte> message, LoadMeter meter)
    {
        if (!IsPing(message)) return null;

        meter.TrafficOf(step).Sent(_pong.Length);
        return _pong;
    }

    private bool IsPing(ReadOnlySpan<byte> message)
    {
        if (!message.StartsWith(_pieces[0])) return false;

        message = message[_pieces[0].Length..];
        if (_pieces.Length == 1) return message.IsEmpty;

        foreach (var piece in _pieces.AsSpan(1..^1))
        {
            var found = message.IndexOf(piece);
            if (found < 0) return false;
            message = message[(found + piece.Length)..];
        }

        return message.EndsWith(_pieces[^1]);
    }
}
