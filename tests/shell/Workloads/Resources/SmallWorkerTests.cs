using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads.Resources;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Workloads.Resources;

/// <summary>The real program in a memory group of 1 GiB. The kernel's counters are the judge.</summary>
[NeedsNative]
public sealed class SmallWorkerTests
{
    private const string Job = """
        name: leak
        workflows:
          - { name: leak, kind: exec, duration: 30s, exec: { command: [tail, /dev/zero] } }
        """;

    [Theory(Explicit = true)]
    [InlineData("rw")]
    // As in an unprivileged container, where the enforcer is proc.
    [InlineData("ro")]
    public async Task A_leak_without_a_budget_ends_before_the_workers_limit(string access)
    {
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && Enforcers.Probe().Contains(("cgroup-v1", null)),
            "needs root and control groups of version 1");
        var place = CgroupPlace.Find("memory")!;
        var folder = Directory.CreateTempSubdirectory();
        var group = Directory.CreateDirectory(Path.Combine(place.Own, $"small-{folder.Name}")).FullName;
        try
        {
            CgroupLimits.SetV1(group, 1L << 30);
            var job = Path.Combine(folder.FullName, "job.yaml");
            await File.WriteAllTextAsync(job, Job, TestContext.Current.CancellationToken);
            var enter = $"echo $$ >'{group}/cgroup.procs' && mount -o remount,bind,{access} '{place.Mount}'";
            await using var run = CliProcess.StartBy(
                ["setsid", "unshare", "--mount", "sh", "-c", $"{enter} && exec \"$0\" \"$@\""],
                "run", job, "--json", "--out", folder.FullName);

            var (_, output, errors) = await run.EndAsync();

            Assert.Contains("has only 1024.0 MiB of memory", output + errors, StringComparison.Ordinal);
            Assert.Equal(0, CgroupFiles.ReadNamed(Path.Combine(group, "memory.oom_control"), "oom_kill"));
            Assert.True(CgroupFiles.ReadNumber(Path.Combine(group, "memory.max_usage_in_bytes")) < 1L << 30);
        }
        finally
        {
            CgroupNames.TryRemove(group);
            folder.Delete(recursive: true);
        }
    }
}
