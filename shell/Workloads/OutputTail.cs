using System.Text;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>Keeps the last bytes of an endless output, without secrets.</summary>
internal sealed class OutputTail(int length, params IReadOnlyList<string> secrets)
{
    // A secret is found by its beginning, which can lie before the tail. Escapes make it longer.
    private readonly byte[] _ring = new byte[length + (9 * secrets.Sum(secret => secret.Length))];
    private long _written;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        lock (_ring)
        {
            if (bytes.Length > _ring.Length)
            {
                _written += bytes.Length - _ring.Length;
                bytes = bytes[^_ring.Length..];
            }

            var start = (int)(_written % _ring.Length);
            var first = Math.Min(bytes.Length, _ring.Length - start);
            bytes[..first].CopyTo(_ring.AsSpan(start));
            bytes[first..].CopyTo(_ring);
            _written += bytes.Length;
        }
    }

    public byte[] ToArray()
    {
        var all = Kept();
        if (secrets.Count == 0) return all;
        var mask = new SecretMask(secrets);
        var before = mask.Of(Encoding.UTF8.GetString(all, 0, Math.Max(0, all.Length - length)));
        var whole = mask.Of(Encoding.UTF8.GetString(all));
        var tail = Encoding.UTF8.GetBytes(whole[whole.AsSpan().CommonPrefixLength(before)..]);
        return tail[Math.Max(0, tail.Length - length)..];
    }

    private byte[] Kept()
    {
        lock (_ring)
        {
            if (_written <= _ring.Length) return _ring[..(int)_written];
            var start = (int)(_written % _ring.Length);
            return [.. _ring.AsSpan(start), .. _ring.AsSpan(0, start)];
        }
    }
}
