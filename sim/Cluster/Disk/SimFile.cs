using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>The content of a file, and the old content where it is not synced.</summary>
public sealed class SimFile(byte[] bytes)
{
    private const int SectorBytes = 512;
    private const int PageBytes = 4096;

    // Most writes replace one empty page, which needs no copy.
    private static readonly byte[] EmptyPage = new byte[PageBytes];

    private readonly List<Undo> _unsynced = [];
    private int _safeLength;
    private bool _hasSticky;
    private (int Offset, byte[] Bytes)? _misread;

    public byte[] Bytes { get; private set; } = bytes;

    public bool HasUnsynced => _unsynced.Count > 0 || _safeLength != Bytes.Length;

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        var at = (int)offset;
        var end = at + bytes.Length;
        if (end > Bytes.Length)
        {
            var longer = new byte[end];
            Bytes.CopyTo(longer, 0);
            Bytes = longer;
        }

        if (_hasSticky) Redirty(at, end);
        var old = Bytes.AsSpan(at, bytes.Length);
        var kept = old.SequenceEqual(EmptyPage) ? EmptyPage : old.ToArray();
        _unsynced.Add(new Undo(at, kept, IsSticky: false));
        bytes.CopyTo(Bytes.AsSpan(at));
    }

    /// <summary>A copy of the content, as the disk returns it.</summary>
    public byte[] Read()
    {
        var content = Bytes.ToArray();
        if (_misread is var (offset, wrong)) wrong.CopyTo(content, offset);
        _misread = null;
        return content;
    }

    /// <summary>The next read returns these bytes at this offset.</summary>
    public void MisreadOnce(long offset, byte[] wrong) => _misread = ((int)offset, wrong);

    /// <summary>Damages a byte.</summary>
    public void Flip(long offset, byte mask) => Bytes[(int)offset] ^= mask;

    public void Sync()
    {
        if (_hasSticky) _unsynced.RemoveAll(undo => !undo.IsSticky);
        else _unsynced.Clear();
        _safeLength = Bytes.Length;
    }

    /// <summary>The sync failed. The data is still readable, but later syncs do not cover it unless it is
    /// written again.</summary>
    public void FailSync()
    {
        var pages = new List<Undo>();
        foreach (var undo in _unsynced)
        {
            for (var at = undo.Offset; at < undo.End;)
            {
                var end = Math.Min(undo.End, (at / PageBytes * PageBytes) + PageBytes);
                pages.Add(new Undo(at, undo.Old[(at - undo.Offset)..(end - undo.Offset)], IsSticky: true));
                at = end;
            }
        }

        _unsynced.Clear();
        _unsynced.AddRange(pages);
        _hasSticky = true;
    }

    /// <summary>The file after a crash of the machine. Each unsynced sector is old, new or torn.</summary>
    public SimFile Crash(Rng rng, out bool lostSome)
    {
        lostSome = false;
        if (!HasUnsynced) return this;
        var safe = Bytes.ToArray();
        for (var i = _unsynced.Count - 1; i >= 0; i--)
            _unsynced[i].Old.CopyTo(safe.AsSpan(_unsynced[i].Offset));
        var length = rng.Chance(1, 2) ? Bytes.Length : _safeLength;
        var left = safe[..length];
        for (var at = 0; at < length; at += SectorBytes)
        {
            var sector = Math.Min(SectorBytes, length - at);
            if (Bytes.AsSpan(at, sector).SequenceEqual(safe.AsSpan(at, sector))) continue;
            var kept = rng.Below(4) switch { 0 => 0, 1 => (int)rng.Below(sector + 1), _ => sector };
            lostSome |= kept < sector;
            Bytes.AsSpan(at, kept).CopyTo(left.AsSpan(at));
        }

        lostSome |= length != Bytes.Length;
        return new SimFile(left) { _safeLength = length };
    }

    private void Redirty(int from, int to)
    {
        var (first, last) = (from / PageBytes, (to - 1) / PageBytes);
        for (var i = 0; i < _unsynced.Count; i++)
        {
            var page = _unsynced[i].Offset / PageBytes;
            if (page >= first && page <= last) _unsynced[i] = _unsynced[i] with { IsSticky = false };
        }
    }

    private readonly record struct Undo(int Offset, byte[] Old, bool IsSticky)
    {
        public int End => Offset + Old.Length;
    }
}
