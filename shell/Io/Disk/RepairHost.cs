using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>Runs a <see cref="DirectoryRepair"/> on real directories, and keeps them locked meanwhile.
/// </summary>
internal sealed class RepairHost : IDisposable
{
    private readonly Dictionary<string, DataDirectory> _locked = [];

    private RepairHost() { }

    /// <returns>Whether it has finished an interrupted run first.</returns>
    /// <exception cref="DataDirectoryException">The repair was refused, or has failed.</exception>
    public static bool Run(IRepairPlan plan)
    {
        if (plan.Places.GroupBy(Path.GetFullPath).FirstOrDefault(same => same.Count() > 1) is { } shared)
            throw new DataDirectoryException($"two nodes have the directory {shared.Key}; give each its own");

        using var host = new RepairHost();
        var repair = new DirectoryRepair(plan, DrawNonce());
        var commands = new Outbox<PlacedCommand>();
        for (var verdict = RepairVerdict.Look; verdict != RepairVerdict.Done;)
        {
            if (verdict == RepairVerdict.Failed) throw new DataDirectoryException($"{repair.Fault}");
            var input = verdict == RepairVerdict.Look ? host.Look(plan) : host.CarryOut(commands);
            commands.Clear();
            verdict = repair.Step(input, commands);
        }

        // What stays open is named by the node when it starts.
        foreach (var place in host._locked.Keys) PrivateData.Close(place);
        return repair.IsResumed;
    }

    public static ulong DrawNonce() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>Reads a directory that another process may use. Null if its files have changed meanwhile.
    /// </summary>
    /// <exception cref="DataDirectoryException">It cannot be read.</exception>
    public static FoundDirectory? ReadUnlocked(string place)
    {
        if (!Directory.Exists(place)) throw new DataDirectoryException($"{place} does not exist");
        return Explain(place, () => DataDirectory.ReadUnlocked(place) is { } files
            ? WithJobFiles(new FoundDirectory(place, files))
            : null);
    }

    public void Dispose()
    {
        foreach (var directory in _locked.Values) directory.Dispose();
    }

    private static FoundDirectory WithJobFiles(FoundDirectory directory) =>
        directory with { IntactFiles = new(JobFileDirectory.In(directory.Place).ListIntact()) };

    private static T Explain<T>(string place, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException($"cannot read {place}: {e.Message}");
        }
    }

    /// <summary>A directory that does not exist is not made, because the plan may refuse.</summary>
    private RepairInput.Looked Look(IRepairPlan plan)
    {
        var found = new List<FoundDirectory>();
        foreach (var place in plan.Places)
        {
            var locked = Directory.Exists(place) ? Lock(place) : null;
            var directory = new FoundDirectory(place, Explain(place, () => locked?.Read() ?? []));
            // Only a resize takes files from the directories that it changes, and they can be large.
            found.Add(plan is ResizePlan ? Explain(place, () => WithJobFiles(directory)) : directory);
        }

        return new RepairInput.Looked(found);
    }

    private RepairInput CarryOut(Outbox<PlacedCommand> commands)
    {
        var done = 0;
        try
        {
            for (; done < commands.Count; done++)
            {
                var (place, command) = commands[done];
                var directory = Lock(place);
                if (directory.Execute(command) is { } full) return new RepairInput.Failed($"{full}", done);
                if (command is DiskCommand.SyncFile) directory.CloseFiles();
                // Root may do this for the user of a service, who could not read root's private files.
                if (FindMade(command) is { } name) Os.Files.CopyOwner(place, Path.Combine(place, name));
            }

            return new RepairInput.CarriedOut();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new RepairInput.Failed(e.Message, done);
        }
    }

    private static string? FindMade(DiskCommand command) => command switch
    {
        DiskCommand.CreateFile create => create.Name,
        DiskCommand.CopyFile copy => copy.Name,
        DiskCommand.MakeFolder folder => folder.Name,
        _ => null,
    };

    private DataDirectory Lock(string place)
    {
        if (_locked.TryGetValue(place, out var directory)) return directory;

        directory = DataDirectory.Open(place);
        _locked.Add(place, directory);
        Os.Files.CopyOwner(place, Path.Combine(place, WalFiles.Lock));
        return directory;
    }
}
