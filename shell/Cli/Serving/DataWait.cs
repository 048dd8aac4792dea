using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>Lets a gate or manager wait for the repair of its disk, because nobody can enter a container
/// whose process has ended. The container's startup probe ends the wait.</summary>
internal static partial class DataWait
{
    private const string Variable = "HYPERSCALE_WAIT_FOR_DATA";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <param name="file">The node's file, for the message.</param>
    /// <returns>False if the node was asked to stop meanwhile.</returns>
    /// <exception cref="ConfigException">The variable has a wrong value.</exception>
    public static async Task<bool> PassAsync(
        NodeSettings node, string file, ILogger logger, CancellationToken stop)
    {
        if (!IsWanted() || node.DataDirectory.Length == 0) return true;
        string? told = null;
        while (ReasonOf(Path.TrimEndingDirectorySeparator(node.DataDirectory), file) is { } reason)
        {
            if (reason != told) Waits(logger, node.Id, told = reason);
            await Task.Delay(Pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested) return false;
        }

        return true;
    }

    private static bool IsWanted()
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } text) return false;
        return bool.TryParse(text, out var isWanted)
            ? isWanted
            : throw new ConfigException($"environment: {Variable}: is '{text}'; use true or false");
    }

    private static string? ReasonOf(string directory, string file)
    {
        if (File.Exists($"{directory}.hold")) return $"it is held for a repair; {directory}.hold exists";
        if (!File.Exists(Path.Combine(directory, WalFiles.Identity)))
            return $"{directory} has no data of a node. A new cluster gets it from 'hyperscale init'. If the "
                + $"disk was lost, run 'hyperscale recover --config {file}' here";
        try
        {
            // The command that made the directory may still write to it.
            using var data = DataDirectory.Open(directory);
            return RepairMark.FindFault(data.Read()) is { } fault ? $"{directory}: {fault.Message}" : null;
        }
        catch (DataDirectoryException e)
        {
            return e.Message;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Node}: waits to start: {Reason}")]
    private static partial void Waits(ILogger logger, NodeId node, string reason);
}
