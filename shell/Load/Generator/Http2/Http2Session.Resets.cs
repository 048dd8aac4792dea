namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>Sends few resets. Servers take many for an attack, and end the connection with all its streams.
/// </summary>
internal sealed partial class Http2Session
{
    /// <summary>After so many resets, further requests use another connection.</summary>
    public const int ResetsMax = 100;

    /// <summary>How long the server may take to end a stream that its user has left.</summary>
    public const long LeftNanosecondsMax = 250_000_000;

    // When each of those streams was left, by its number.
    private readonly Dictionary<int, long> _left = [];
    private int _resets;

    /// <summary>Whether a stream that its user has left is still open.</summary>
    public bool HasLeft => _left.Count > 0;

    /// <summary>Resets the streams that the server has not ended in time.</summary>
    public void ResetLeft(long now)
    {
        foreach (var (id, since) in _left)
            if (now - since >= LeftNanosecondsMax && _left.Remove(id)) WriteReset(id, Http2Errors.Cancel);
    }

    // Most servers end a stream right after the event that its user waits for.
    private void LeaveToServer(Http2Stream stream, long now)
    {
        _left.Add(stream.Id, now);
        End(stream, null);
    }

    private void WriteReset(int id, int code)
    {
        Frame.WriteNumbers(_output, FrameType.Reset, id, code);
        if (++_resets == ResetsMax) IsRetired = true;
    }
}
