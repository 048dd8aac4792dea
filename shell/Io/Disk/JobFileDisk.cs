using System.Diagnostics;
using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>Writes, reads and deletes files of jobs for a node, one order after the other. A file gets its
/// name once it is complete, its content is right and it is on disk.</summary>
/// <param name="tell">Takes the answers; may be called from any thread and does not block.</param>
public sealed class JobFileDisk(JobFileDirectory directory, Action<FileInput> tell) : IAsyncDisposable
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(20);

    private readonly object _lock = new();
    private readonly Dictionary<FileId, Writing> _writing = [];
    private readonly Timer _sweeps = new(_ => directory.DeleteLeft(), null, TimeSpan.Zero, SweepInterval);
    private Task _last = Task.CompletedTask;
    private bool _isStopped;

    /// <summary>The files that were there at the start.</summary>
    public IReadOnlyList<FileId> Found { get; } = directory.Open();

    /// <summary>Queues an order and returns at once.</summary>
    public void Execute(FileEffect order)
    {
        lock (_lock)
        {
            if (_isStopped) return;
            _last = _last.ContinueWith(
                _ => CarryOut(order), CancellationToken.None, TaskContinuationOptions.None,
                TaskScheduler.Default);
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock) _isStopped = true;
        await _sweeps.DisposeAsync();
        await _last;
        foreach (var writing in _writing.Values) writing.Dispose();
        directory.Close();
    }

    private void CarryOut(FileEffect order)
    {
        switch (order)
        {
            case FileEffect.WritePiece write:
                Write(write);
                break;
            case FileEffect.ReadPiece read:
                tell(new FileInput.PieceRead(read.Reader, read.File, read.Offset, Read(read)));
                break;
            case FileEffect.Check check:
                tell(directory.IsIntact(check.File)
                    ? new FileInput.Stored(check.File)
                    : new FileInput.Lost(check.File, "it is gone or damaged"));
                break;
            case FileEffect.Delete delete:
                Forget(delete.File);
                if (File.Exists(directory.PathOf(delete.File))) File.Delete(directory.PathOf(delete.File));
                break;
            default:
                throw new UnreachableException($"unhandled {order}");
        }
    }

    private void Write(FileEffect.WritePiece write)
    {
        var file = write.File;
        try
        {
            if (write.Offset == 0)
            {
                Forget(file);
                directory.Make();
                _writing.Add(file, new Writing(directory.PartialPathOf(file)));
            }

            // An earlier piece could not be written.
            if (!_writing.TryGetValue(file, out var writing)) return;
            writing.Append(write.Offset, write.Piece.Span);
            if (write.Offset + write.Piece.Length < file.Bytes) return;
            if (writing.Finish() != file.Sha256)
            {
                Forget(file);
                tell(new FileInput.Lost(file, "its content does not have this SHA-256"));
                return;
            }

            _writing.Remove(file);
            writing.Dispose();
            // Scripts can be executed.
            Os.Files.MakeReadOnly(directory.PartialPathOf(file));
            Os.Files.Rename(directory.PartialPathOf(file), directory.PathOf(file));
            Os.Files.SyncNames(Path.GetDirectoryName(directory.PathOf(file))!);
            tell(new FileInput.Stored(file));
        }
        // The job can wait or run elsewhere; the node's own log has its own room.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Forget(file);
            tell(new FileInput.Lost(file, e.Message) { IsDiskFault = true });
        }
    }

    private void Forget(FileId file)
    {
        if (!_writing.Remove(file, out var writing)) return;
        writing.Dispose();
        File.Delete(directory.PartialPathOf(file));
    }

    private ReadOnlyMemory<byte>? Read(FileEffect.ReadPiece read)
    {
        try
        {
            using var file = File.OpenHandle(directory.PathOf(read.File));
            var piece = new byte[Math.Min(FileLimits.PieceBytes, read.File.Bytes - read.Offset)];
            if (RandomAccess.Read(file, piece, read.Offset) < piece.Length) return null;
            return piece;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private sealed class Writing(string path) : IDisposable
    {
        private readonly int _descriptor = Os.Files.CreateFile(path);
        private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

        public void Append(long offset, ReadOnlySpan<byte> piece)
        {
            Os.Files.Write(_descriptor, path, offset, piece);
            _hash.AppendData(piece);
        }

        /// <summary>Forces it to disk, and gives the SHA-256 of its content.</summary>
        public string Finish()
        {
            Os.Files.SyncData(_descriptor, path);
            return Convert.ToHexStringLower(_hash.GetHashAndReset());
        }

        public void Dispose()
        {
            Os.Files.Close(_descriptor, path);
            _hash.Dispose();
        }
    }
}
