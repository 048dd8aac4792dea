using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Tests.Shell.Workloads.Resources;

/// <summary>A control group that the kernel does not let be read or written any more.</summary>
[NeedsNative]
public sealed class CgroupTreeTests
{
    [Fact]
    public void A_group_that_is_gone_is_not_read_and_its_quota_is_nobodys_end()
    {
        var kind = new GoneGroups();
        using var tree = new CgroupTree(kind, "1", root: 2, holdsRoot: false);

        Assert.Null(tree.Read(Instant.Zero));
        Assert.Null(tree.ReadEnd());
        tree.Throttle(new ThrottleOrder(CpuPercent: 50, RunPermille: 500));
        Assert.Equal(1, kind.Quotas);
    }

    private sealed class GoneGroups : ICgroupKind
    {
        public int Quotas { get; private set; }

        public string Name => "gone";

        public void Prepare()
        {
        }

        public void Create(string name, int root, long? memoryLimit)
        {
        }

        public void LimitAll(long bytes) => throw new DirectoryNotFoundException();

        public long MemoryOf(string name) => throw new DirectoryNotFoundException();

        public TreeSize? ReadEviction(string name) => throw new DirectoryNotFoundException();

        public string DirectoryOf(string name) => "/nonexistent";

        public GroupReading Read(string name, int leftOut) => throw new IOException("no such group");

        public TreeEnd ReadEnd(string name) => throw new IOException("no such group");

        public void SetQuota(string name, int? cpuPercent)
        {
            Quotas++;
            throw new IOException("invalid argument");
        }

        public int Kill(string name, int root, List<ProcessStat> killed) => 0;

        public void EndLeftovers()
        {
        }

        public void Remove(string name)
        {
        }

        public int TryRemoveAgain() => 0;

        public void Remove()
        {
        }
    }
}
