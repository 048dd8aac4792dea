using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Journals;

namespace Hyperscale.Det.Tests.Core.Nodes.Journals;

public sealed class JournalFramesTests
{
    // The third is longer than the reader's first buffer.
    private static readonly byte[][] Entries = [[1, 2, 3], [], [.. Enumerable.Repeat((byte)7, 4097)], []];

    private static readonly int[] Ends =
    [
        .. Enumerable.Range(0, Entries.Length + 1)
            .Select(count => JournalFrames.Magic.Length + Entries.Take(count).Sum(one => Framed(one).Length)),
    ];

    private readonly byte[] _journal = [.. JournalFrames.Magic, .. Entries.SelectMany(Framed)];

    [Fact]
    public void A_journal_that_is_cut_anywhere_keeps_the_entries_before_the_cut()
    {
        for (var length = 0; length <= _journal.Length; length++)
        {
            var (entries, verdict, position) = Read(_journal[..length]);

            Assert.Equal(Ends.Contains(length) ? JournalVerdict.Ended : JournalVerdict.Torn, verdict);
            Assert.Equal(Ends.LastOrDefault(end => end <= length), position);
            Assert.Equal(Ends.Skip(1).Count(end => end <= length), entries.Count);
        }

        Assert.Equal(Entries, Read(_journal).Entries);
    }

    [Fact]
    public void A_changed_byte_is_damage_and_never_looks_like_a_cut()
    {
        for (var at = 0; at < _journal.Length; at++)
        {
            byte[] changed = [.. _journal];
            changed[at] ^= 0x40;

            var (entries, verdict, _) = Read(changed);

            Assert.Equal(at < Ends[0] ? JournalVerdict.Foreign : JournalVerdict.Damaged, verdict);
            Assert.Equal(Ends.Skip(1).Count(end => end <= at), entries.Count);
        }
    }

    [Fact]
    public void A_negative_length_is_damage_even_with_its_checksum()
    {
        var length = BitConverter.GetBytes(-1);
        var checksum = BitConverter.GetBytes(Crc32C.Of(length));
        byte[] file = [.. JournalFrames.Magic, .. length, .. checksum, 0, 0, 0, 0];

        Assert.Equal(JournalVerdict.Damaged, Read(file).Verdict);
    }

    private static byte[] Framed(byte[] entry)
    {
        var header = new byte[JournalFrames.HeaderBytes];
        JournalFrames.WriteHeader(entry, header);
        return [.. header, .. entry];
    }

    private static (List<byte[]> Entries, JournalVerdict Verdict, long Position) Read(byte[] file)
    {
        using var stream = new MemoryStream(file);
        var frames = new JournalFrames(file.Length, buffer => stream.ReadExactly(buffer.Span));
        var entries = new List<byte[]>();
        JournalVerdict verdict;
        while ((verdict = frames.Next(out var entry)) == JournalVerdict.Whole) entries.Add(entry.ToArray());
        return (entries, verdict, frames.Position);
    }
}
