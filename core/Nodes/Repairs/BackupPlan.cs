using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Writes a copy into a new directory, with a manifest.</summary>
/// <remarks>It takes only the files that the copy's jobs need. So it has no file of a job that has ended.
/// </remarks>
public sealed class BackupPlan(NodeCopy copy, string into) : IRepairPlan
{
    public string Command => "backup";

    public IReadOnlyList<string> Places => [into];

    public IReadOnlyList<NodeId> Nodes => [];

    public RepairDecision Decide(IReadOnlyList<FoundDirectory> found)
    {
        var directory = found[0];
        if (!directory.IsInterrupted && directory.Names.Any(name => name != WalFiles.Lock))
            return RepairDecision.Refuse($"{into} is not empty; name a new directory for each copy");

        var state = copy.Directory.Files.Where(file => WalFiles.IsState(file.Name)).ToList();
        // The log of this copy may be older than that of another one, which lacks such a file.
        var archive = copy.Directory.IntactFiles.Where(file => file.IsArchive);
        var jobFiles = copy.Jobs.Files.Except(copy.Missing).Union(archive).ToList();
        var manifest = BackupManifest.Encode(state, jobFiles);

        var commands = JobFileCopies.Plan(jobFiles, [copy.Directory]);
        foreach (var file in state.Append(new DiskFile(WalFiles.Manifest, manifest.Length, manifest)))
        {
            commands.Add(new DiskCommand.CreateFile(file.Name, file.Length));
            commands.Add(new DiskCommand.Write(file.Name, 0, file.Bytes));
            commands.Add(new DiskCommand.SyncFile(file.Name));
        }

        return new RepairDecision(null, [new NewContents(directory, commands)]);
    }
}
