namespace Hyperscale.Det.Foundations.Durability;

/// <summary>An operation on a data directory. The commands of a plan are carried out in order. After a
/// failure, the rest is not carried out.</summary>
/// <remarks>Names are paths below the directory, with slashes. After a crash, unsynced bytes may be partly
/// there. Files that were created, renamed or deleted without a directory sync may be in either state.
/// </remarks>
public abstract record DiskCommand
{
    private DiskCommand() { }

    /// <summary>Creates a file with <paramref name="Length"/> zero bytes. They must be written, because
    /// setting a length reserves no blocks. If there is no free space, it leaves nothing behind and can be
    /// repeated later.</summary>
    public sealed record CreateFile(string Name, long Length) : DiskCommand;

    /// <summary>Adds <paramref name="Length"/> zero bytes at the end of a file, which is at
    /// <paramref name="Offset"/>. If there is no free space, it can be repeated later.</summary>
    public sealed record GrowFile(string Name, long Offset, long Length) : DiskCommand;

    public sealed record Write(string Name, long Offset, ReadOnlyMemory<byte> Bytes) : DiskCommand;

    /// <summary>Forces the file's bytes and length to disk.</summary>
    public sealed record SyncFile(string Name) : DiskCommand;

    /// <summary>Forces the names in the directory, or in one of its folders, to disk.</summary>
    public sealed record SyncDirectory(string Folder = "") : DiskCommand;

    /// <summary>Creates a file with the content of one in the directory at <paramref name="Place"/>.
    /// </summary>
    public sealed record CopyFile(string Name, string Place, string Source) : DiskCommand;

    public sealed record MakeFolder(string Name) : DiskCommand;

    /// <summary>Deletes a folder with all that it has.</summary>
    public sealed record DeleteFolder(string Name) : DiskCommand;

    /// <summary>Atomic; replaces an existing file.</summary>
    public sealed record Rename(string From, string To) : DiskCommand;

    public sealed record Delete(string Name) : DiskCommand;

    /// <summary>Moves the file into a subdirectory, which is created if needed. Durable with the next
    /// <see cref="SyncDirectory"/>.</summary>
    public sealed record SetAside(string Name, string Into) : DiskCommand;

    /// <summary>Reports that every record up to <paramref name="Lsn"/> is durable. Changes nothing.</summary>
    public sealed record AnnounceDurable(long Lsn) : DiskCommand;

    /// <summary>Reports that the snapshot at <paramref name="Lsn"/> is durable. Changes nothing.</summary>
    public sealed record AnnounceSnapshot(long Lsn) : DiskCommand;
}

/// <summary>A file or folder of a data directory, or one in a folder that <see cref="WalFiles.IsListed"/>
/// names.</summary>
/// <param name="Bytes">The content if <see cref="WalFiles.IsRead"/> asks for it, else empty.</param>
public sealed record DiskFile(string Name, long Length, ReadOnlyMemory<byte> Bytes);
