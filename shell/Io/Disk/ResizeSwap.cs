using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>Replaces the contents of several locked data directories: all of them, or none.</summary>
/// <remarks>It is a two-phase commit. A directory with the file <c>resize</c> does not start. First every
/// directory gets that file, with its new contents ready beside the old. The first file that then says
/// "decided" is the commit: before it a later run starts anew, after it a later run finishes.</remarks>
/// <param name="beforeStep">Called before each change, so that a test can stop there.</param>
internal sealed class ResizeSwap(IReadOnlyList<string> directories, Action beforeStep)
{
    private const string MarkName = "resize";
    private const string StagingName = "resize-new";
    private const string Ready = "ready";
    private const string Decided = "decided";
    private const string Emptied = "emptied";

    public static bool IsBegunIn(string directory) => File.Exists(Path.Combine(directory, MarkName));

    /// <summary>Where the new contents of a directory are made.</summary>
    public static string StagingOf(string directory) => Path.Combine(directory, StagingName);

    /// <summary>Finishes a run that was interrupted after its commit.</summary>
    /// <param name="nodes">Those whose directories are here.</param>
    /// <returns>Whether there was one.</returns>
    /// <exception cref="DataDirectoryException">The run had other nodes.</exception>
    public bool Resume(IReadOnlyList<string> nodes)
    {
        var runs = Marked().GroupBy(one => one.Mark.Aside)
            .Where(run => run.Any(one => one.Mark.Step != Ready)).ToList();
        var missing = runs.SelectMany(run => run).SelectMany(one => one.Mark.Nodes).Except(nodes).ToList();
        if (missing.Count > 0)
            throw new DataDirectoryException(
                "an earlier resize has not finished; run it again, also with the files of "
                + string.Join(", ", missing));
        foreach (var run in runs) Finish([.. run]);
        return runs.Count > 0;
    }

    /// <summary>Takes back what a run did before its commit.</summary>
    public void Abandon()
    {
        foreach (var directory in directories)
        {
            beforeStep();
            Unmark(directory);
            if (Directory.Exists(StagingOf(directory))) Directory.Delete(StagingOf(directory), true);
        }
    }

    /// <summary>Moves the old contents aside, and the new ones in.</summary>
    /// <param name="members">The directories with new contents, by the names of their nodes.</param>
    /// <param name="removed">Those that stay empty.</param>
    /// <returns>The name of the folder with the old contents, which also names the run.</returns>
    public string Commit(IReadOnlyList<(string Node, string Directory)> members, IEnumerable<string> removed)
    {
        var aside = $"before-resize-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var mark = new Mark(Ready, aside, [.. members.Select(member => member.Node)]);
        // Removed nodes come last, so a later run can decide without them.
        List<(string Directory, Mark Mark)> marked =
        [
            .. members.Select(member => (member.Directory, mark)),
            .. removed.Select(directory => (directory, mark with { Nodes = [] })),
        ];
        foreach (var one in marked) Write(one.Directory, one.Mark);
        Finish(marked);
        return aside;
    }

    private void Finish(List<(string Directory, Mark Mark)> marked)
    {
        // All are decided before one may start. Otherwise a later run could take the rest for undecided.
        foreach (var (directory, mark) in marked.Where(one => one.Mark.Step == Ready))
            Write(directory, mark with { Step = Decided });
        foreach (var (directory, mark) in marked)
        {
            if (mark.Step != Emptied)
            {
                MoveData(directory, Path.Combine(directory, mark.Aside));
                Write(directory, mark with { Step = Emptied });
            }

            if (Directory.Exists(StagingOf(directory)))
            {
                MoveData(StagingOf(directory), directory);
                Directory.Delete(StagingOf(directory), recursive: true);
                Os.Files.SyncNames(directory);
            }

            beforeStep();
            Unmark(directory);
        }
    }

    private void MoveData(string from, string into)
    {
        var names = Directory.EnumerateFileSystemEntries(from).Select(path => Path.GetFileName(path))
            .Where(name => WalFiles.IsOwn(name) || name == JobFileDirectory.Name).ToList();
        if (names.Count > 0 && !Directory.Exists(into))
        {
            Os.Files.MakeDirectory(into);
            Os.Files.CopyOwner(from, into);
            Os.Files.SyncNames(from);
        }

        foreach (var name in names)
        {
            beforeStep();
            Os.Files.Rename(Path.Combine(from, name), Path.Combine(into, name));
        }

        if (Directory.Exists(into)) Os.Files.SyncNames(into);
        Os.Files.SyncNames(from);
    }

    private void Write(string directory, Mark mark)
    {
        beforeStep();
        var text = string.Join('\n', [mark.Step, mark.Aside, .. mark.Nodes]);
        DurableFile.Write(directory, MarkName, Encoding.UTF8.GetBytes(text));
    }

    private static void Unmark(string directory)
    {
        if (!IsBegunIn(directory)) return;
        Os.Files.Delete(Path.Combine(directory, MarkName));
        Os.Files.SyncNames(directory);
    }

    private IEnumerable<(string Directory, Mark Mark)> Marked() =>
        directories.Where(IsBegunIn).Select(one => (one, Read(Path.Combine(one, MarkName))));

    private static Mark Read(string file) =>
        File.ReadAllLines(file) is [(Ready or Decided or Emptied) and var step, var aside, .. var nodes]
            ? new Mark(step, aside, nodes)
            : throw new DataDirectoryException($"{file} is damaged; restore the cluster from a backup");

    /// <param name="Nodes">Those that get new contents; none in the mark of a removed node.</param>
    private sealed record Mark(string Step, string Aside, IReadOnlyList<string> Nodes);
}
