using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Journals;

/// <summary>Keeps the crash reports of one node, and the journal that it records after a crash.</summary>
/// <remarks>A fault of this folder is logged, and never keeps the node from starting or stopping.</remarks>
internal sealed class CrashFolder(string path, string version, NodeId node, TimeProvider time, ILogger logger)
    : IDisposable
{
    private const long JournalBytesMax = 128 * 1024 * 1024;

    /// <summary>The journal takes at most one part in this many of the free space.</summary>
    private const int FreeSpaceParts = 10;

    private JournalWriter? _ownJournal;

    /// <summary>The crashes that the node must still know, oldest first.</summary>
    public IReadOnlyList<NodeCrash> Recent { get; private set; } = [];

    /// <summary>Records this process; null if nothing does.</summary>
    public JournalWriter? Journal { get; private set; }

    /// <summary>Whether other users can make files beside the folder, and so might have made it.</summary>
    public bool IsInSharedPlace { get; init; }

    /// <summary>Reads the reports. After a recent crash it opens a journal, unless the operator has asked
    /// for one.</summary>
    public void Open(JournalWriter? asked)
    {
        Journal = asked;
        if (!Directory.Exists(path)) return;
        Use(path, () =>
        {
            CheckOwner();
            foreach (var file in ListReports().TakeLast(NodeCrash.CountMax)) Use(file, () => Read(file));
            if (Recent.Count == 0) return;
            Journal ??= _ownJournal = OpenJournal();
            TellReplay();
        });
    }

    public void Write(Exception error, IReadOnlyList<string> steps) => Use(path, () =>
    {
        if (!Directory.Exists(path)) Os.Files.MakePrivateDirectory(path);
        CheckOwner();
        var now = time.GetUtcNow();
        var name = string.Create(CultureInfo.InvariantCulture, $"crash-{now:yyyyMMdd-HHmmss-fff}.json");
        var report = CrashReport.Create(version, node, now, error, steps);
        Save(name, report);
        CrashLog.Reported(logger, node, report.Job ?? "none", Path.Combine(path, name));
        TellReplay();
        foreach (var old in ListReports().SkipLast(NodeCrash.CountMax)) File.Delete(old);
    });

    public void Dispose() => _ownJournal?.Dispose();

    private IEnumerable<string> ListReports() =>
        Directory.GetFiles(path, "crash-*.json").Order(StringComparer.Ordinal);

    private void Read(string file)
    {
        var report = JsonSerializer.Deserialize(File.ReadAllText(file), CrashJson.Default.CrashReport)
            ?? throw new JsonException("it is null");
        var now = time.GetUtcNow();
        var crash = report.ToCrash(now);
        if (crash.Age >= NodeCrash.Term) return;
        Recent = [.. Recent, crash];
        if (report.Restarted is not null) return;
        CrashLog.Restarted(logger, node, report.Error, file);
        if (crash.Job is { } job) CrashLog.JobFails(logger, node, job);
        Save(Path.GetFileName(file), report with { Restarted = now });
    }

    private void Save(string name, CrashReport report)
    {
        using var bytes = new MemoryStream();
        // People read this file, and stack traces are full of angle brackets.
        using var writer = new Utf8JsonWriter(
            bytes, new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        JsonSerializer.Serialize(writer, report, CrashJson.Default.CrashReport);
        DurableFile.Write(path, name, [.. bytes.ToArray(), (byte)'\n']);
    }

    private JournalWriter? OpenJournal()
    {
        var bytes = Math.Min(JournalBytesMax, new DriveInfo(path).AvailableFreeSpace / FreeSpaceParts);
        var journal = JournalWriter.Open(Path.Combine(path, "journal"), bytes, node, logger);
        journal?.EndsAt = Instant.Zero + NodeCrash.Term - Recent[^1].Age;
        return journal;
    }

    private void TellReplay()
    {
        if (Journal is not { IsStopped: false, FilePath: { } file }) return;
        CrashLog.Replay(logger, node, version, $"'{file.Replace("'", @"'\''", StringComparison.Ordinal)}'");
    }

    private void CheckOwner()
    {
        if (IsInSharedPlace && !Os.Files.IsOwn(path))
            throw new IOException("it belongs to another user; delete it");
    }

    private void Use(string file, Action use)
    {
        try
        {
            use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException
            or DiskFailureException or ConfigException)
        {
            CrashLog.Unusable(logger, node, file, e.Message);
        }
    }
}
