using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Repairs;

namespace Hyperscale.Det.Tests.Sim.Cluster.Disk;

/// <summary>A backup proves that it is whole, and only such backups are restored.</summary>
public sealed class BackupCheckTests
{
    private const string Backup = RepairBench.Backup;

    private readonly RepairBench _bench = new(seed: 1);

    public BackupCheckTests() => _bench.Prepare("restore");

    public static TheoryData<string> LogFiles =>
        [WalFiles.Identity, WalFiles.Layout, WalFiles.Segment(1), WalFiles.Manifest];

    [Fact]
    public void A_backup_and_its_restore_count_the_same_jobs()
    {
        var restore = _bench.PlanRestore(Backup);

        Assert.Equal(RepairVerdict.Done, _bench.Disks.Run(restore));

        Assert.Equal(new JobCount(Jobs: 2, Results: 0), Check(out _)?.Count);
        Assert.Equal(new JobCount(Jobs: 2, Results: 0), restore.Count);
        Assert.Equal(2, restore.Held.Count);
        Assert.Empty(restore.Warnings);
    }

    [Theory]
    [MemberData(nameof(LogFiles))]
    public void A_backup_without_one_of_its_files_is_refused(string name)
    {
        _bench.Disks[Backup].Execute(new DiskCommand.Delete(name));

        AssertRefused($"{name} is missing");
    }

    [Fact]
    public void A_log_whose_end_is_zeros_is_refused_although_it_looks_like_a_shorter_one()
    {
        _bench.Disks[Backup].ContentOf(WalFiles.Segment(1)).AsSpan(WalSegment.HeaderBytes).Clear();

        Assert.NotNull(DiskCopy.Open(_bench.Disks.Read(Backup).Files, out _));
        AssertRefused($"{WalFiles.Segment(1)} is damaged");
    }

    [Fact]
    public void A_manifest_that_is_cut_off_anywhere_is_refused()
    {
        var manifest = _bench.Disks[Backup].ContentOf(WalFiles.Manifest);
        // Its last byte is a line break.
        for (var length = 0; length < manifest.Length - 1; length++)
        {
            _bench.Disks[Backup].Put(WalFiles.Manifest, manifest.AsSpan(0, length));
            Assert.Null(Check(out _));
        }
    }

    [Fact]
    public void A_damaged_file_of_a_job_is_named_and_taken_from_another_backup()
    {
        _bench.BackUp("gate-2", "other");
        _bench.Disks[Backup].ContentOf($"{WalFiles.JobFiles}/{RepairBench.File.Name}")[0] ^= 1;
        var (alone, both) = (_bench.PlanRestore(Backup), _bench.PlanRestore(Backup, "other"));

        _bench.Disks.Run(alone);
        _bench.Disks.Run(both);

        Assert.Equal([RepairBench.File], Check(out _)?.Missing);
        Assert.Equal([RepairBench.File], alone.Missing);
        Assert.Empty(both.Missing);
        Assert.Equal([RepairBench.File], _bench.Disks.Read("gate-4").IntactFiles);
    }

    [Fact]
    public void A_backup_lacks_the_files_that_no_open_job_needs()
    {
        _bench.WriteGate(NodeId.Of("gate-2"), jobs: 0, mark: 1);

        _bench.BackUp("gate-2", "other");

        Assert.Empty(_bench.Disks.Read("other").IntactFiles);
    }

    [Fact]
    public void Gates_that_were_made_anew_never_outvote_the_survivor()
    {
        _bench.WriteGate(NodeId.Of("gate-2"), jobs: 0, mark: 2, view: 9);
        _bench.BackUp("gate-2", "empty");

        Assert.Equal(RepairVerdict.Failed, _bench.Disks.Run(_bench.PlanRestore("empty", Backup)));
        Assert.EndsWith(
            "To keep the earlier ones, leave out empty", _bench.Disks.Fault, StringComparison.Ordinal);
        _bench.Disks.Run(_bench.PlanResize());
        Assert.Contains("'init' has made gate-2 anew", _bench.Disks.Fault, StringComparison.Ordinal);
    }

    private NodeCopy? Check(out string fault) => NodeCopy.CheckBackup(_bench.Disks.Read(Backup), out fault);

    private void AssertRefused(string expected)
    {
        Assert.Null(Check(out var fault));
        Assert.StartsWith(expected, fault, StringComparison.Ordinal);
        Assert.Equal(RepairVerdict.Failed, _bench.Disks.Run(_bench.PlanRestore(Backup)));
        Assert.Empty(_bench.Disks.Read("gate-4").Files);
    }
}
