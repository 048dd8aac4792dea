using System.Security.Cryptography;
using System.Threading.Channels;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Io.Disk;

/// <summary>Files of jobs on a real disk.</summary>
public sealed class JobFileDiskTests : IDisposable
{
    private static readonly byte[] Content = RandomNumberGenerator.GetBytes(FileLimits.PieceBytes + 10);
    private static readonly FileId File = new(
        Convert.ToHexStringLower(SHA256.HashData(Content)), Content.Length);

    private static readonly NodeId Reader = NodeId.Of("worker-1");

    private readonly string _path = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;
    private readonly Channel<FileInput> _told = Channel.CreateUnbounded<FileInput>();

    private string Place => Path.Combine(_path, "files");

    public void Dispose() => Directory.Delete(_path, recursive: true);

    [Fact]
    public async Task A_file_is_there_once_all_pieces_are_written_and_is_found_at_the_next_start()
    {
        await using (var disk = Open())
        {
            Assert.Empty(disk.Found);
            Write(disk, Content);
            Assert.Equal(new FileInput.Stored(File), await NextAsync());
            disk.Execute(new FileEffect.ReadPiece(Reader, File, FileLimits.PieceBytes));
            var read = Assert.IsType<FileInput.PieceRead>(await NextAsync());
            Assert.Equal(Content[FileLimits.PieceBytes..], read.Piece!.Value.ToArray());
        }

        await System.IO.File.WriteAllTextAsync(Path.Combine(Place, $"{File.Sha256}.part"), "", Cancellation);
        await using var next = Open();
        Assert.Equal([File], next.Found);
        Assert.Equal([File.Sha256], Directory.GetFiles(Place).Select(Path.GetFileName));
        next.Execute(new FileEffect.Delete(File));
        next.Execute(new FileEffect.ReadPiece(Reader, File, 0));
        Assert.Null(Assert.IsType<FileInput.PieceRead>(await NextAsync()).Piece);
    }

    [Fact]
    public async Task Wrong_content_is_not_kept()
    {
        await using var disk = Open();
        Write(disk, new byte[Content.Length]);

        Assert.Equal(new FileInput.Lost(File, "its content does not have this SHA-256"), await NextAsync());
        Assert.Empty(Directory.GetFiles(Place));
    }

    [Fact]
    public async Task A_worker_that_needs_no_file_deletes_those_of_a_killed_one()
    {
        var left = Directory.CreateDirectory(Path.Combine(_path, "hyperscale-files-killed")).FullName;
        var itsLock = new FileInfo(Path.Combine(left, "lock"));
        await itsLock.Create().DisposeAsync();
        itsLock.LastWriteTimeUtc = DateTime.UtcNow.AddSeconds(-11);

        await using var disk = new JobFileDisk(JobFileDirectory.Temporary(_path), _ => { });

        await WaitFor.TrueAsync(() => !Directory.Exists(left));
    }

    [Fact]
    public async Task A_temporary_folder_that_is_gone_is_made_again()
    {
        var directory = JobFileDirectory.Temporary(Path.Combine(_path, "gone"));
        await using var disk = new JobFileDisk(directory, told => _told.Writer.TryWrite(told));

        Write(disk, Content);

        Assert.Equal(new FileInput.Stored(File), await NextAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [NeedsLinux]
    public async Task A_workload_finds_its_files_under_the_names_that_the_job_gives_them(bool areCopies)
    {
        var directory = JobFileDirectory.Temporary(_path);
        await using (var disk = new JobFileDisk(directory, told => _told.Writer.TryWrite(told)))
        {
            Write(disk, Content);
            await NextAsync();
            var work = directory.MakeWorkDirectory(
                [
                    new JobFileRef("a/b.csv", File.Sha256, File.Bytes),
                    new JobFileRef("c", File.Sha256, File.Bytes),
                ],
                areCopies);
            var found = await System.IO.File.ReadAllBytesAsync(Path.Combine(work, "a/b.csv"), Cancellation);
            Assert.Equal(Content, found);
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserExecute,
                new FileInfo(Path.Combine(work, "c")).UnixFileMode);
            TemporaryFolder.Delete(work);
            Assert.False(Directory.Exists(work));
        }

        // A temporary directory ends with its node.
        Assert.Empty(Directory.GetDirectories(_path));
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private JobFileDisk Open() => new(
        new JobFileDirectory(Place, isTemporary: false), told => _told.Writer.TryWrite(told));

    private static void Write(JobFileDisk disk, byte[] content)
    {
        for (var at = 0; at < content.Length; at += FileLimits.PieceBytes)
            disk.Execute(new FileEffect.WritePiece(
                File, at, content.AsMemory(at, Math.Min(FileLimits.PieceBytes, content.Length - at))));
    }

    private async Task<FileInput> NextAsync() =>
        await _told.Reader.ReadAsync(Cancellation).AsTask().WaitAsync(TimeSpan.FromSeconds(30), Cancellation);
}
