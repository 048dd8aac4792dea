using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Sim.Cluster.Disk;

namespace Hyperscale.Det.Tests.Sim.Cluster.Disk;

/// <summary>Strikes each disk command of each repair in every way, and then repeats the repair.</summary>
[Slow]
public sealed class RepairStrikeTests(ITestOutputHelper output)
{
    public static TheoryData<string> Commands => ["init", "recover", "backup", "restore", "resize"];

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_repair_is_done_wholly_or_not_at_all_whichever_write_is_struck(string command)
    {
        var clean = new RepairBench(seed: 0);
        Assert.Equal(RepairVerdict.Done, clean.Disks.Run(clean.Prepare(command)()));
        var count = clean.Disks.Commands;

        foreach (var kind in Enum.GetValues<StrikeKind>())
        {
            for (var at = 0; at < count; at++)
            {
                var bench = new RepairBench(seed: (ulong)at);
                new StruckRepair(bench.Disks, bench.Prepare(command)).Run([new Strike(at, kind)]);
                Assert.Equal(clean.DescribeAll(), bench.DescribeAll());
            }
        }

        output.WriteLine($"{command}: {count} commands, each struck in 4 ways");
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_repair_that_finishes_an_interrupted_one_may_be_struck_too(string command)
    {
        var clean = new RepairBench(seed: 0);
        clean.Disks.Run(clean.Prepare(command)());
        var count = clean.Disks.Commands;

        for (var seed = 1UL; seed <= 150; seed++)
        {
            var (bench, rng) = (new RepairBench(seed), new Rng(seed));
            var kinds = Enum.GetValues<StrikeKind>();
            Strike[] strikes =
            [
                new((int)rng.Between(count / 2, count - 1), rng.Pick(kinds)),
                new((int)rng.Below(count / 3), rng.Pick(kinds)),
                new((int)rng.Below(count), rng.Pick(kinds)),
            ];

            new StruckRepair(bench.Disks, bench.Prepare(command)).Run(strikes);

            Assert.Equal(clean.DescribeAll(), bench.DescribeAll());
        }
    }

    [Fact]
    public void A_backup_that_is_killed_after_its_commit_and_once_more_can_be_repeated()
    {
        var clean = new RepairBench(seed: 0);
        clean.Disks.Run(clean.Prepare("backup")());
        var count = clean.Disks.Commands;
        var afterCommit = new Strike(count - 3, StrikeKind.Killed);

        for (var at = 0; at < count; at++)
        {
            var bench = new RepairBench(seed: (ulong)at);
            var repair = new StruckRepair(bench.Disks, bench.Prepare("backup"));

            repair.Run([afterCommit, new Strike(at, StrikeKind.Killed)]);

            Assert.Equal(clean.DescribeAll(), bench.DescribeAll());
        }
    }

    [Theory]
    [InlineData("restore")]
    [InlineData("resize")]
    public void A_full_disk_leaves_nothing_behind(string command)
    {
        var bench = new RepairBench(seed: 0);
        var plan = bench.Prepare(command)();
        var before = ListNames();

        Assert.Equal(RepairVerdict.Failed, bench.Disks.Run(plan, new Strike(20, StrikeKind.Full)));

        Assert.Equal(before, ListNames());
        Assert.Equal("the disk is full. Correct that, and run the same command again", bench.Disks.Fault);

        List<string> ListNames() =>
            [.. plan.Places.SelectMany(place => bench.Disks.Read(place).Files).Select(file => file.Name)];
    }
}
