using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A directory has every durable record, also if the power fails now or the newest snapshot is
/// damaged. It keeps no more than two snapshots for that.</summary>
/// <remarks>It opens copies, so it need not wait for a fault at the right moment.</remarks>
public sealed class DirectoryWhole() : Checker("directory-whole", CheckerViews.Steps)
{
    // Opening a copy is slow, and the first ones of a process tell as much as later ones.
    private const int CopiesMax = 6;

    private readonly SortedMap<int, Life> _lives = [];

    public override bool IsThinnedOut => !ChecksCopies;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (!host.Place.HasDisk) return;
        _lives[host.Place.Index] = new Life();
        FailPower(host, recovered.LastLsn);
    }

    public override void OnDurable(SimHost host, long lsn) => FailPower(host, lsn);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        // A start may delete the older snapshot to get room.
        if (input is not NodeInput.SnapshotDurable || !ChecksCopies) return;
        if (++_lives[host.Place.Index].Snapshots is < 2 or > 4) return;
        var files = host.Directory.Look();
        var snapshots = files.Where(file => WalFiles.TryParseSnapshot(file.Name, out _)).ToList();
        Require(snapshots.Count <= 3, $"{host.Id} keeps {snapshots.Count} snapshots");
        var newest = snapshots.MaxBy(file => file.Name, StringComparer.Ordinal);
        Holds(host, [.. files.Where(file => file != newest)], host.Gate!.DurableLsn,
            "without its newest snapshot");
    }

    private void FailPower(SimHost host, long lsn)
    {
        var life = _lives[host.Place.Index];
        if (!ChecksCopies || life.Copies == CopiesMax || !host.Directory.HasUnsynced) return;
        life.Copies++;
        var rng = Rng.Stream(World.Plan.Seed, "power of a copy", host.Id.Name, (ulong)lsn);
        Holds(host, host.Directory.Crash(rng, out _).Look(), lsn, "if the power fails");
    }

    private void Holds(SimHost host, IReadOnlyList<DiskFile> files, long lsn, string when)
    {
        var copy = DiskCopy.Open(files, out var fault);
        // Damage in a part that no start has read comes to light when its file is used again.
        if (host.DiskLosses > 0 && fault?.Message.Contains("wrong place", StringComparison.Ordinal) == true)
            return;
        Require(copy?.Log.LastLsn >= lsn, $"{when}, {host.Id} loses records up to {lsn}. {fault?.Message}");
    }

    private sealed class Life
    {
        public int Snapshots { get; set; }

        public int Copies { get; set; }
    }
}
