using System.Text;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>The content of the file that marks a directory while a command replaces its contents.</summary>
/// <param name="Command">The command that the operator must repeat.</param>
/// <param name="Run">The same in all directories of one repair.</param>
/// <param name="Aside">The folder that gets the old contents.</param>
/// <param name="Nodes">The nodes that get new contents in this repair.</param>
/// <param name="OldNames">What is moved aside.</param>
public sealed partial record RepairMark(
    string Command, string Run, string Aside, IReadOnlyList<string> Nodes, IReadOnlyList<string> OldNames)
{
    private const char Separator = '\t';

    /// <summary>Why no node may use the directory; null if no command has marked it.</summary>
    public static WalFault? FindFault(IReadOnlyList<DiskFile> files)
    {
        if (FindFile(files) is not { } file) return FindOldResize(files);

        var advice = Decode(file) is { } mark
            ? $"'hyperscale {mark.Command}' has not finished with it; run the same command again"
            : $"its file {file.Name} is damaged; move the directory away, and restore it from a backup";
        return new WalFault(WalVerdict.Unfinished, advice);
    }

    internal static DiskFile? FindFile(IReadOnlyList<DiskFile> files) =>
        files.FirstOrDefault(file => file.Name is WalFiles.RepairReady or WalFiles.RepairDecided);

    /// <summary>Null if the file is damaged.</summary>
    internal static RepairMark? Decode(DiskFile file)
    {
        var lines = Encoding.UTF8.GetString(file.Bytes.Span).Split('\n');
        return lines is [var command, var run, var aside, var nodes, var oldNames, ""]
            ? new RepairMark(command, run, aside, Split(nodes), Split(oldNames))
            : null;
    }

    internal byte[] Encode()
    {
        var nodes = string.Join(Separator, Nodes);
        var oldNames = string.Join(Separator, OldNames);
        return Encoding.UTF8.GetBytes($"{Command}\n{Run}\n{Aside}\n{nodes}\n{oldNames}\n");
    }

    private static string[] Split(string line) => line.Length == 0 ? [] : line.Split(Separator);
}
