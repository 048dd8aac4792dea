using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Io.Disk;

public sealed class ResizeSwapTests : IDisposable
{
    private static readonly string[] Files = ["identity", "layout"];
    private static readonly string[] Members = ["stays", "added"];

    private readonly string _root = Directory.CreateTempSubdirectory("hyperscale-swap-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void After_a_stop_at_any_step_old_and_new_data_never_start_together_and_a_second_run_finishes()
    {
        var (steps, resumed) = (0, 0);
        for (var isWhole = false; !isWhole; steps++)
        {
            var all = Directories(steps);
            var left = steps;
            var stopping = new ResizeSwap(all, () => ArgumentOutOfRangeException.ThrowIfNegative(--left));
            isWhole = Record.Exception(() => Commit(stopping, all)) is null;
            Assert.True(isWhole || left < 0);

            var startable = string.Concat(all.Where(Opens).Select(ContentOf));
            Assert.Matches("^((oldold)*|(newnew)*)$", startable);
            var swap = new ResizeSwap(all, () => { });
            if (swap.Resume(Members)) resumed++;
            else if (!isWhole)
            {
                swap.Abandon();
                Assert.Equal(["oldold", "", "oldold"], all.Where(Opens).Select(ContentOf));
                Commit(swap, all);
            }

            Assert.Equal(["newnew", "newnew", ""], all.Where(Opens).Select(ContentOf));
            Assert.Equal("oldold", ContentOf(Assert.Single(Directory.GetDirectories(all[0]))));
        }

        Assert.InRange(resumed, 1, steps - 2);
    }

    [Fact]
    public void A_decided_run_is_finished_only_with_all_its_nodes()
    {
        var all = Directories(0);
        var left = all.Length + 1;
        var stopping = new ResizeSwap(all, () => ArgumentOutOfRangeException.ThrowIfNegative(--left));
        Assert.Throws<ArgumentOutOfRangeException>(() => Commit(stopping, all));

        var fault = Assert.Throws<DataDirectoryException>(
            () => new ResizeSwap(all[..1], () => { }).Resume(["stays"]));

        Assert.Contains("also with the files of added", fault.Message, StringComparison.Ordinal);
    }

    private static void Commit(ResizeSwap swap, string[] all)
    {
        foreach (var directory in all[..2]) Fill(ResizeSwap.StagingOf(directory), "new");
        swap.Commit([.. Members.Zip(all)], all[2..]);
    }

    private string[] Directories(int round) =>
        [Made(round, "stays", "old"), Made(round, "added", null), Made(round, "gone", "old")];

    private string Made(int round, string node, string? content) =>
        Fill(Path.Combine(_root, $"{round}", node), content);

    private static string Fill(string directory, string? content)
    {
        Directory.CreateDirectory(directory);
        foreach (var file in content is null ? [] : Files)
            File.WriteAllText(Path.Combine(directory, file), content);
        return directory;
    }

    private static string ContentOf(string directory) => string.Concat(
        Files.Select(file => Path.Combine(directory, file)).Where(File.Exists).Select(File.ReadAllText));

    private static bool Opens(string directory) =>
        Record.Exception(() => DataDirectory.Open(directory).Dispose()) is null;
}
