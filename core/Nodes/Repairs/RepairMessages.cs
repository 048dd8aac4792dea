using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>What a <see cref="DirectoryRepair"/> learns.</summary>
public abstract record RepairInput
{
    private RepairInput() { }

    /// <summary>The host has read the directories of <see cref="IRepairPlan.Places"/>.</summary>
    public sealed record Looked(IReadOnlyList<FoundDirectory> Directories) : RepairInput;

    /// <summary>All commands were carried out.</summary>
    public sealed record CarriedOut : RepairInput;

    /// <summary>A command has failed, and the rest was not carried out.</summary>
    /// <param name="Before">How many commands were carried out.</param>
    public sealed record Failed(string Reason, int Before) : RepairInput;
}

/// <summary>A command for the directory at this place.</summary>
public sealed record PlacedCommand(string Place, DiskCommand Command);

/// <summary>What the host of a repair does next.</summary>
public enum RepairVerdict : byte
{
    /// <summary>Reads the directories.</summary>
    Look,

    /// <summary>Carries out the commands of the outbox, in order.</summary>
    CarryOut,

    /// <summary>Nothing: the new contents are on disk.</summary>
    Done,

    /// <summary>Tells the operator <see cref="DirectoryRepair.Fault"/>.</summary>
    Failed,
}

/// <summary>A data directory or a backup, as its host has read it.</summary>
/// <param name="Files">Empty if it does not exist.</param>
public sealed record FoundDirectory(string Place, IReadOnlyList<DiskFile> Files)
{
    /// <summary>The files of jobs whose content fits their name.</summary>
    public SortedKeys<FileId> IntactFiles { get; init; } = [];

    /// <summary>Whether an earlier run of this command was interrupted there.</summary>
    internal bool IsInterrupted { get; init; }

    /// <summary>The names of its own files and folders, without those inside the folders.</summary>
    internal IEnumerable<string> Names =>
        Files.Select(file => file.Name.Split('/')[0]).Distinct().Order(StringComparer.Ordinal);

    /// <summary>The names that belong to its node. A user's files and crash reports are not among them.
    /// </summary>
    internal IReadOnlyList<string> DataNames =>
    [
        .. Names.Where(name => WalFiles.IsOwn(name) && !WalFiles.IsTemporary(name)
            || name is WalFiles.JobFiles or WalFiles.Manifest),
    ];

    internal bool Has(string name) => Files.Any(file => file.Name == name);
}
