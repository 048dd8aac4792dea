using CsCheck;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Tests.Shell.Workloads.Resources;

/// <summary>What counts as the memory of a tree, by files such as those of <c>/proc</c>.</summary>
[NeedsNative]
public sealed class TreeMemoryTests : IDisposable
{
    private const int Mebibyte = 1024;

    private readonly DirectoryInfo _proc = Directory.CreateTempSubdirectory("proc-");
    private readonly SlowTime _time = new();
    private readonly TreeMemory _memory;

    public TreeMemoryTests() => _memory = new TreeMemory(_time, _proc.FullName);

    public void Dispose() => _proc.Delete(recursive: true);

    [Fact]
    public void A_mapping_that_twenty_workers_share_counts_once()
    {
        for (var id = 1; id <= 20; id++)
            Write(id, anonymous: Mebibyte, shared: 100 * Mebibyte, ownAnonymous: Mebibyte, 5 * Mebibyte);

        Assert.Equal(20 + 100, SumOf(20));
    }

    [Fact]
    public void A_heap_that_is_copied_on_write_counts_once()
    {
        for (var id = 1; id <= 20; id++) Write(id, 100 * Mebibyte, 0, ownAnonymous: 5 * Mebibyte, 0);

        Assert.Equal(100, SumOf(20));
    }

    [Fact]
    public void A_mapped_file_does_not_count()
    {
        Write(1, 3 * Mebibyte, 0, 3 * Mebibyte, 0, file: 5000 * Mebibyte);
        Assert.Equal(3, SumOf(1));

        Write(2, 4 * Mebibyte, 0, 4 * Mebibyte, 0, file: 5000 * Mebibyte);
        Assert.Equal(7, SumOf(2));
    }

    [Fact]
    public void A_leak_counts_at_once_though_shares_are_not_measured_again_yet()
    {
        for (var id = 1; id <= 4; id++) Write(id, 100 * Mebibyte, 0, 25 * Mebibyte, 0);
        Assert.Equal(100, SumOf(4));

        Write(3, 900 * Mebibyte, 0, ownAnonymous: 0, 0);

        Assert.Equal(100 + 800, SumOf(4));
    }

    [Fact]
    public void A_shared_mapping_that_all_workers_come_to_use_does_not_grow_with_their_number()
    {
        for (var id = 1; id <= 20; id++) Write(id, 0, 20 * Mebibyte, 0, ownShared: Mebibyte);
        Assert.Equal(20, SumOf(20));

        for (var id = 1; id <= 20; id++) Write(id, 0, 100 * Mebibyte, 0, ownShared: 5 * Mebibyte);

        Assert.Equal(100, SumOf(20));
    }

    [Fact]
    public void A_new_worker_shares_as_the_others_do_until_shares_are_measured_again()
    {
        for (var id = 1; id <= 4; id++) Write(id, 100 * Mebibyte, 0, 25 * Mebibyte, 0);
        Assert.Equal(100, SumOf(4));

        Write(5, 100 * Mebibyte, 0, ownAnonymous: 90 * Mebibyte, 0);

        Assert.Equal(125, SumOf(5));
        _time.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal(190, SumOf(5));
    }

    [Fact]
    public void A_process_whose_shares_are_not_told_counts_in_full()
    {
        for (var id = 1; id <= 2; id++)
        {
            Write(id, 10 * Mebibyte, 0, 0, 0);
            File.Delete(Path.Combine(_proc.FullName, $"{id}/smaps_rollup"));
        }

        Assert.Equal(20, SumOf(2));
    }

    [Fact]
    public void No_process_ever_counts_for_more_than_it_has_mapped() =>
        Gen.Select(Gen.Int[0, 500], Gen.Int[0, 500], Gen.Int[0, 500], Gen.Int[1, 9]).Array[1, 30].Sample(
            steps =>
            {
                var memory = new TreeMemory(_time, _proc.FullName);
                foreach (var (heap, shared, own, id) in steps)
                {
                    Write(id, heap, shared, Math.Min(own, heap), Math.Min(own, shared));
                    foreach (var (process, bytes) in memory.Of(Processes(9)))
                        Assert.InRange(bytes, 0, ProcessScan.MemoryOf(process, _proc.FullName).Total);
                }
            },
            iter: 50);

    private static List<ProcessStat> Processes(int count) =>
        [.. Enumerable.Range(1, count).Select(id => new ProcessStat(id, 0, 1, 1, false, id, 0, 0))];

    /// <summary>In mebibytes.</summary>
    private long SumOf(int count) => _memory.Of(Processes(count)).Values.Sum() / (1024 * Mebibyte);

    /// <summary>All in kibibytes, as the kernel writes them.</summary>
    private void Write(
        int id, int anonymous, int shared, int ownAnonymous, int ownShared, int file = 0)
    {
        var directory = _proc.CreateSubdirectory($"{id}").FullName;
        File.WriteAllText(
            Path.Combine(directory, "status"),
            $"Name:\ta\nRssAnon:\t{anonymous} kB\nRssFile:\t{file} kB\nRssShmem:\t{shared} kB\n");
        File.WriteAllText(
            Path.Combine(directory, "smaps_rollup"),
            $"55c1-7ffe ---p 0 0:0 0    [rollup]\nRss:  {anonymous + shared + file} kB\n"
            + $"Pss:  {ownAnonymous + ownShared + file} kB\nPss_Anon:  {ownAnonymous} kB\n"
            + $"Pss_File:  {file} kB\nPss_Shmem:  {ownShared} kB\n");
    }

    /// <summary>A clock by which measuring takes a second.</summary>
    private sealed class SlowTime : TimeProvider
    {
        private long _ticks = TimeSpan.TicksPerDay;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _ticks += TimeSpan.TicksPerSecond;

        public void Pass(TimeSpan by) => _ticks += by.Ticks;
    }
}
