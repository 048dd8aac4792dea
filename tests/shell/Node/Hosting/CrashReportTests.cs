using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Node.Hosting;

public sealed class CrashReportTests : IDisposable
{
    private static readonly NodeId Gate = NodeId.Of("gate-1");
    private static readonly JobId Job = new(1, 7);

    private readonly MetricsRegistry _metrics = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("crashes-").FullName;
    private readonly ManualTime _time = new(DateTimeOffset.UnixEpoch);
    private readonly CollectedLog _log = new();

    public void Dispose()
    {
        _metrics.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_report_has_version_error_job_and_steps_but_not_the_message()
    {
        await CrashAsync();

        var report = await File.ReadAllTextAsync(Directory.GetFiles(_folder).Single(), Api.Cancellation);
        string[] parts = ["9.9.9", "FormatException in ", $"\"job\": \"{Job}\"", $"GetJob of job {Job}"];
        Assert.All(parts, part => Assert.Contains(part, report, StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_crash_counts_for_an_hour_from_the_next_start_which_records_a_journal()
    {
        await CrashAsync();
        _time.Advance(TimeSpan.FromDays(2));

        var known = await CrashAsync();

        Assert.Equal(Job, Assert.Single(known).Job);
        Assert.Contains(_log.Lines, line => line.EndsWith(
            $"replay --journal '{Path.Combine(_folder, "journal")}'", StringComparison.Ordinal));
        Open().Dispose();
        _time.Advance(TimeSpan.FromHours(1));
        using var later = Open();
        Assert.Empty(later.Recent);
        Assert.Null(later.Journal);
    }

    [Fact]
    public async Task A_damaged_report_is_named_and_hides_no_other()
    {
        await CrashAsync();
        await File.WriteAllTextAsync(Path.Combine(_folder, "crash-0.json"), "{}", Api.Cancellation);

        using var folder = Open();

        Assert.Single(folder.Recent);
        Assert.Contains(_log.Lines, line => line.Contains("crash-0.json", StringComparison.Ordinal));
    }

    private CrashFolder Open()
    {
        var folder = new CrashFolder(_folder, "9.9.9", Gate, _time, _log) { IsInSharedPlace = true };
        folder.Open(asked: null);
        return folder;
    }

    /// <returns>The crashes that the node was told of at its start.</returns>
    private async Task<IReadOnlyList<NodeCrash>> CrashAsync()
    {
        IReadOnlyList<NodeCrash> known = [];
        var node = new ScriptedNode((input, _) =>
        {
            if (input is NodeInput.Started started) known = started.Crashes;
            else JobScope.Run(Job, () => throw new FormatException("password hunter2"));
        });
        var plan = new NodePlan(
            node, NodeRole.Gate, "", new("test", [Gate], []), new Dictionary<NodeId, PeerAddress>(),
            _ => new NoLog(), null, null);
        await using var running = RunningNode.Start(
            plan with { Crashes = Open() }, new(_metrics, TimeProvider.System, _log), listener: null);
        await running.AskAsync(new ClientRequest.GetJob(Job), Api.Cancellation);
        await Assert.ThrowsAsync<NodeFailedException>(() => running.Completion);
        return known;
    }
}
