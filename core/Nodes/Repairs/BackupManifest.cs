using System.Text;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>The SHA-256 of each file of a backup, in the form that <c>sha256sum --check</c> reads.</summary>
/// <remarks>Without it, a log whose end is lost would look like a shorter log. Backups before data format 21
/// have none.</remarks>
public static class BackupManifest
{
    /// <summary>The first data format whose backups have a manifest.</summary>
    private const int FirstFormat = 21;

    private const string Separator = "  ";

    /// <summary>Whether the copy can prove that it is whole.</summary>
    public static bool IsIn(FoundDirectory copy) => copy.Has(WalFiles.Manifest);

    internal static byte[] Encode(IEnumerable<DiskFile> state, IEnumerable<FileId> jobFiles)
    {
        var text = new StringBuilder();
        foreach (var file in jobFiles) text.Append($"{file.Sha256}{Separator}{JobFileCopies.PathOf(file)}\n");
        foreach (var file in state) text.Append($"{FileId.HashOf(file.Bytes.Span)}{Separator}{file.Name}\n");
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <summary>Why the log of the copy is not the one that was backed up; null if it is, or if the copy is
    /// too old to tell. Files of jobs need no manifest: the log has their SHA-256.</summary>
    internal static string? FindFault(FoundDirectory copy)
    {
        var state = copy.Files.Where(file => WalFiles.IsState(file.Name)).ToList();
        if (copy.Files.FirstOrDefault(file => file.Name == WalFiles.Manifest) is not { } manifest)
        {
            var needsOne = state.Exists(file => file.Name == WalFiles.Identity
                && IdentityFile.OwnerOf(file) is not null && IdentityFile.FormatOf(file) >= FirstFormat);
            return needsOne
                ? $"{WalFiles.Manifest} is missing. If this is the data directory of a node, run 'hyperscale "
                    + "backup' for it first"
                : null;
        }

        foreach (var line in Encoding.UTF8.GetString(manifest.Bytes.Span).TrimEnd().Split('\n'))
        {
            if (line.TrimEnd().Split(Separator) is not [var sha256, var name] || !FileId.IsSha256(sha256))
                return $"{WalFiles.Manifest} is damaged";
            if (!WalFiles.IsState(name)) continue;
            if (state.Find(file => file.Name == name) is not { } listed) return $"{name} is missing";
            if (FileId.HashOf(listed.Bytes.Span) != sha256) return $"{name} is damaged";
            state.Remove(listed);
        }

        return state is [var extra, ..] ? $"{extra.Name} is not in {WalFiles.Manifest}" : null;
    }
}
