using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Platform;

/// <summary>What a node's data relies on, whichever files it has.</summary>
public sealed class FilePortTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public static TheoryData<string> Names => Platforms.Names;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [MemberData(nameof(Names))]
    public void A_lock_keeps_out_both_platforms_until_it_is_given_back(string platform)
    {
        var (files, path) = (Platforms.FilesOf(platform), Path.Combine(_folder, "lock"));
        var held = files.TryLock(path)!.Value;

        foreach (var other in Names) Assert.Null(Platforms.FilesOf(other.Data).TryLock(path));
        files.Unlock(held, path);

        files.Unlock(Assert.NotNull(files.TryLock(path)), path);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_new_file_replaces_one_that_is_read_only(string platform)
    {
        var files = Platforms.FilesOf(platform);
        var (path, draft) = (Path.Combine(_folder, "file"), Path.Combine(_folder, "draft"));
        File.WriteAllText(path, "old");
        files.MakeReadOnly(path);
        var file = files.CreateFile(draft);
        files.Write(file, draft, 1, "ew"u8);
        files.Write(file, draft, 0, "n"u8);
        files.SyncData(file, draft);
        files.Close(file, draft);

        files.Rename(draft, path);

        Assert.Equal(("new", false), (File.ReadAllText(path), File.Exists(draft)));
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void What_the_system_refuses_is_a_failure_that_names_the_file(string platform)
    {
        var (files, missing) = (Platforms.FilesOf(platform), Path.Combine(_folder, "missing"));
        Action[] calls =
        [
            () => files.OpenFile(missing), () => files.Delete(missing), () => files.SyncNames(missing),
            () => files.Rename(missing, $"{missing}2"), () => files.TryLock(Path.Combine(missing, "lock")),
            () => files.MakePrivateDirectory(_folder),
        ];

        Assert.All(calls, call => Assert.StartsWith(_folder, Assert.Throws<DiskFailureException>(call).File));
    }
}
