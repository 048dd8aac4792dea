using System.Runtime.Versioning;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Sim.Cli.Journals;
using Hyperscale.Det.Tests.Shell.Io.Transport;

namespace Hyperscale.Det.Tests.Shell.Io.Journals;

[SupportedOSPlatform("linux")]
[NeedsLinux]
public sealed class JournalFileTests : IDisposable
{
    private const int BytesMax = 10_000;

    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;
    private readonly LogLines _log = new();

    private string Journal => Path.Combine(_directory, "journal");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_restart_cuts_a_torn_entry_and_keeps_the_start_before_it()
    {
        Record(steps: 5);
        File.WriteAllBytes(Journal, File.ReadAllBytes(Journal)[..^3]);
        Record(steps: 2);

        var replay = Replay(Journal);
        Assert.Equal((null, false), (replay.Fault, replay.IsTorn));
        Assert.Equal([(5L, 4L), (2L, 2L)], replay.Starts.Select(start => (start.Steps, start.EqualStates)));
        Assert.Equal("the record stops inside a step, on Tick", replay.Starts[0].Ending);
    }

    [Fact]
    public async Task A_journal_stops_at_its_limit_and_a_restart_renames_it()
    {
        Record(steps: 1000);
        await _log.NextAsync("it reached the size of --journal-max");
        Assert.InRange(new FileInfo(Journal).Length, BytesMax - 100, BytesMax);
        Record(steps: 2);

        Assert.Contains(
            "size limit", Replay($"{Journal}.old").Starts.Single().Ending, StringComparison.Ordinal);
        Assert.Equal(2, Replay(Journal).Starts.Single().EqualStates);
    }

    [Fact]
    public async Task A_journal_ends_before_a_job_with_a_secret()
    {
        var job = JobSpecReader.Read(
            """
            { "name": "a", "variables": { "a": { "value": "hunter2", "secret": true } }, "workflows": [{
              "name": "a", "kind": "http", "duration": 1, "rate": 1, "http": { "url": "http://a/${a}" } }] }
            """u8.ToArray(), null, [])!;
        var reserve = new Message.ReserveSlot(new SlotKey(new JobId(0, 1), 0, 1), 1, job);
        using (var writer = JournalWriter.Open(Journal, BytesMax, RecordedWorker.Id, _log)!)
        {
            RecordedWorker.Run(writer, steps: 2);
            writer.Write(
                new JournalEntry.Given(Instant.Zero, new NodeInput.Received(NodeId.Of("gate"), reserve)));
        }

        await _log.NextAsync("the node has a job with a secret");
        Assert.Equal(-1, (await File.ReadAllBytesAsync(Journal)).AsSpan().IndexOf("hunter2"u8));
        Assert.Equal(2, Replay(Journal).Starts.Single().EqualStates);
    }

    [Fact]
    public void A_restart_renames_a_journal_that_a_power_failure_left_with_zeros()
    {
        Record(steps: 5);
        File.AppendAllBytes(Journal, new byte[100]);
        Record(steps: 2);

        Assert.Equal(5, Replay($"{Journal}.old").Starts.Single().EqualStates);
        Assert.Null(Replay(Journal).Fault);
    }

    [Fact]
    public async Task A_full_disk_stops_the_journal_but_not_the_node()
    {
        using var disk = new SmallDisk();
        using var writer = new JournalWriter(disk, long.MaxValue, RecordedWorker.Id, _log);
        RecordedWorker.Run(writer, steps: 1000);

        await _log.NextAsync("the journal stopped: No space left");
        Assert.InRange(RecordedWorker.Replay(disk.ToArray()).Starts.Single().EqualStates, 100, 200);
    }

    [Fact]
    public void A_journal_is_private_and_one_that_everybody_can_read_is_refused()
    {
        Record(steps: 1);
        var mode = File.GetUnixFileMode(Journal);
        File.SetUnixFileMode(Journal, mode | UnixFileMode.OtherRead);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode);
        Assert.Contains("open to every user", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void Another_file_is_refused_and_left_alone()
    {
        File.WriteAllText(Journal, "{}");

        Assert.Contains("is not a journal", Refusal(), StringComparison.Ordinal);
        Assert.Equal("{}", File.ReadAllText(Journal));
    }

    private static JournalReplay Replay(string path) => RecordedWorker.Replay(File.ReadAllBytes(path));

    private string Refusal() => Assert.Throws<ConfigException>(() => Record(steps: 1)).Message;

    private void Record(int steps)
    {
        using var writer = JournalWriter.Open(Journal, BytesMax, RecordedWorker.Id, _log)!;
        RecordedWorker.Run(writer, steps);
    }

    private sealed class SmallDisk : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer)
        {
            base.Write(buffer[..Math.Min(buffer.Length, BytesMax - (int)Length)]);
            if (Length == BytesMax) throw new IOException("No space left on device");
        }
    }
}
