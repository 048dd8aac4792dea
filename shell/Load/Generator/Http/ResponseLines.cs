namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>Cuts a part of a response into lines, also where a line comes in several pieces.</summary>
internal sealed class ResponseLines
{
    /// <summary>Longest head, longest trailers and longest line of a chunk.</summary>
    public const int BytesMax = 300 * 1024;

    private byte[] _held = [];
    private int _heldLength;
    private int _bytes;

    /// <summary>Whether a line has begun and not ended.</summary>
    public bool IsWithin => _heldLength > 0;

    public bool IsTooLong => _bytes > BytesMax;

    /// <summary>Counts the bytes of the next part from zero.</summary>
    public void Begin() => (_heldLength, _bytes) = (0, 0);

    /// <summary>The next line without its end, which is a line feed, with or without a carriage return. It is
    /// valid until the next call.</summary>
    public bool TryTake(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> line, out int taken)
    {
        var end = bytes.IndexOf((byte)'\n');
        taken = end < 0 ? bytes.Length : end + 1;
        _bytes = (int)Math.Min((long)_bytes + taken, int.MaxValue);
        line = bytes[..(end < 0 ? taken : end)];
        if (IsTooLong) return false;
        if (end < 0 || _heldLength > 0)
        {
            Hold(line);
            line = _held.AsSpan(0, _heldLength);
        }

        if (end < 0) return false;
        _heldLength = 0;
        if (line.EndsWith((byte)'\r')) line = line[..^1];
        return true;
    }

    private void Hold(ReadOnlySpan<byte> bytes)
    {
        var length = _heldLength + bytes.Length;
        if (length > _held.Length) Array.Resize(ref _held, Math.Max(256, length * 2));
        bytes.CopyTo(_held.AsSpan(_heldLength));
        _heldLength = length;
    }
}
