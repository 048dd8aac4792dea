using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>The archive files of a ledger group, and which jobs each of them has.</summary>
[Fingerprinted]
public sealed partial class ArchiveIndex
{
    /// <summary>How many of the newest jobs can be listed without reading a file.</summary>
    public const int ListedMax = ProtocolLimits.JobsListMax;

    // Oldest first. They also expire in this order.
    private readonly List<ArchiveFile> _files = [];

    /// <summary>The op of the last entry that changed the archive. A file that was sealed before it can
    /// never be added. So a gate may delete such a file unless it is among <see cref="Files"/>.</summary>
    public long ChangedOp { get; internal set; }

    [field: NotInFingerprint("follows from _files")]
    public long Bytes { get; private set; }

    public IEnumerable<FileId> Files => _files.Select(file => file.Id);

    public int JobCount => _files.Sum(file => file.Ops.Length);

    /// <summary>The newest jobs, newest first. The first <see cref="ListedMax"/> have no gaps.</summary>
    internal IEnumerable<JobSummary> NewestFirst
    {
        get
        {
            var unread = new Queue<ArchiveFile>(
                _files.Skip(FirstListed).OrderByDescending(file => file.Ops[^1]));
            var read = new SortedMap<long, JobSummary>();
            while (unread.Count + read.Count > 0)
            {
                while (unread.TryPeek(out var next) && next.Ops[^1] > read.KeyMax)
                    foreach (var job in unread.Dequeue().ReadSummaries()) read[job.Id.Op] = job;
                if (read.Remove(read.KeyMax, out var newest)) yield return newest;
            }
        }
    }

    /// <summary>When the last job ended that is not in <see cref="NewestFirst"/>; null if all are.</summary>
    internal WallTime? UnlistedUntil => _files.Take(FirstListed).Max(file => (WallTime?)file.Ended);

    internal IReadOnlyList<ArchiveFile> OldestFirst => _files;

    private int FirstListed => _files.FindLastIndex(file => file.Summaries.Length == 0) + 1;

    internal FileId? FileOf(long op) => _files.FindLast(file => file.Has(op))?.Id;

    internal void Add(ArchiveFile file)
    {
        _files.Add(file);
        Bytes += file.Id.Bytes;
        for (var at = FirstListed; NewerJobsAfter(at) >= ListedMax; at++)
            _files[at] = _files[at] with { Summaries = [] };
    }

    /// <summary>How many of the oldest files are too old or too many. The newest is never too many.</summary>
    internal int CountExpired(JobCommand.JobsExpired limits, WallTime stamp)
    {
        var (count, bytes) = (0, Bytes);
        while (count < _files.Count && (limits.Covers(_files[count].Ended, stamp)
            || (bytes > limits.BytesMax && count < _files.Count - 1)))
            bytes -= _files[count++].Id.Bytes;
        return count;
    }

    internal void RemoveOldest(int count)
    {
        Bytes -= _files.Take(count).Sum(file => file.Id.Bytes);
        _files.RemoveRange(0, count);
    }

    /// <summary>Keeps the index as it is now, to be written later.</summary>
    internal Action<FieldWriter> Freeze()
    {
        var (changed, files) = (ChangedOp, _files.ToArray());
        return writer =>
        {
            writer.Number(1, changed);
            foreach (var file in files) writer.Nested(2, file, ArchiveFile.Write);
        };
    }

    internal static ArchiveIndex Read(ref FieldReader reader)
    {
        var index = new ArchiveIndex();
        while (reader.Next(out var field))
        {
            if (field == 1) index.ChangedOp = reader.Number("changedOp", 1);
            if (field == 2) reader.Element("files", index._files, int.MaxValue, ArchiveFile.Read);
        }

        reader.Require(1, "changedOp");
        index.Bytes = index.Files.Sum(file => file.Bytes);
        return index;
    }

    internal void CheckInvariants()
    {
        Invariant.Holds(Bytes == Files.Sum(file => file.Bytes));
        Invariant.Holds(Files.All(file => file.SealedOp < ChangedOp));
        Invariant.Holds(_files.SelectMany(file => file.Ops).Distinct().Count() == JobCount);
    }

    // Only later files count, because they outlive this one.
    private int NewerJobsAfter(int at)
    {
        var newest = _files[at].Ops[^1];
        return _files.Skip(at + 1).Sum(file => file.Ops.Length - ~Array.BinarySearch(file.Ops, newest));
    }
}
