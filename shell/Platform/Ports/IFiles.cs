namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>The calls that durability rests on.</summary>
/// <remarks>A call that the system refuses throws <see cref="DiskFailureException"/>.</remarks>
internal interface IFiles
{
    int OpenFile(string path);

    int CreateFile(string path);

    /// <summary>Opens a directory for syncing.</summary>
    int OpenDirectory(string path);

    /// <summary>Writes all bytes. After a short write it goes on with the rest: that write tells what is
    /// wrong.</summary>
    void Write(int descriptor, string path, long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Forces bytes and length to disk.</summary>
    void SyncData(int descriptor, string path);

    /// <summary>Forces everything to disk; for directories, their names.</summary>
    void Sync(int descriptor, string path);

    /// <summary>Forces a directory's names to disk.</summary>
    void SyncNames(string directory);

    /// <summary>Makes a directory that no other user can read, unless it exists.</summary>
    void MakeDirectory(string path);

    /// <summary>Makes a new directory that no other user can read.</summary>
    void MakePrivateDirectory(string path);

    /// <summary>Lets others use what they can name in a directory of this user. They still cannot list
    /// it.</summary>
    void LetOthersPass(string path);

    /// <summary>Lets this user read and execute a file, and nobody else.</summary>
    void MakeReadOnly(string path);

    void Rename(string from, string to);

    /// <summary>Gives a file a second name. False where the file system has no such links.</summary>
    bool TryLink(string from, string to);

    void Delete(string path);

    /// <summary>Opens or makes a file and takes its exclusive lock, which ends with this process; null when
    /// another has it.</summary>
    int? TryLock(string path);

    /// <summary>Gives a lock back and closes its file.</summary>
    void Unlock(int descriptor, string path);

    /// <summary>Closes without retry: on Linux the descriptor is gone whatever close says.</summary>
    void Close(int descriptor, string path);

    /// <summary>Gives a new file the owner of the one that it will replace or, if there is none, of the
    /// directory. Who is not root keeps the file.</summary>
    /// <param name="draft">The new file, in the directory of <paramref name="path"/>.</param>
    void KeepOwner(string draft, string path);

    /// <summary>Gives a file the owner of another file or directory. Who is not root keeps the file.
    /// </summary>
    void CopyOwner(string like, string file);

    /// <summary>Whether the user of this process has made it. A link is not followed.</summary>
    bool IsOwn(string path);

    /// <summary>Whether the path still leads to this open file.</summary>
    bool IsAt(int descriptor, string path);

    /// <summary>Gives a file or directory to the user.</summary>
    void GiveTo(ProcessUser user, string path);
}
