using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

public sealed class GateArchiveTests
{
    private static readonly ArchiveConfig Each =
        ArchiveConfig.Default with { JobsInMemory = 0, JobsPerFile = 1 };

    private GateBench _bench = BenchWith(Each);

    private IEnumerable<FileEffect> Orders =>
        _bench.History.OfType<NodeEffect.UseFile>().Select(use => use.Order);

    private FileEffect.WritePiece Written => Orders.OfType<FileEffect.WritePiece>().Last();

    [Fact]
    public void Every_request_about_an_archived_job_gets_the_same_answer_as_before()
    {
        var job = End();
        ClientRequest[] requests =
        [
            new ClientRequest.GetJob(job), new ClientRequest.ExplainJob(job),
            new ClientRequest.WatchJob(job, 0), new ClientRequest.CancelJob(job),
        ];
        var before = requests.SelectMany(request => RepliesIn(_bench.Ask(request))).ToList();
        Disk(new FileInput.Stored(Written.File));

        Assert.All(requests, request => Assert.Empty(RepliesIn(_bench.Ask(request))));
        Assert.Equal(before.Select(Content.Of), Read(Written.Piece).Select(Content.Of));
    }

    [Fact]
    public void The_only_copy_is_named_and_kept_when_it_reads_wrong()
    {
        var get = new ClientRequest.GetJob(End());
        Disk(new FileInput.Stored(Written.File));

        _bench.Ask(get);
        var refusal = Assert.IsType<ClientResponse.Unavailable>(Read(new byte[Written.File.Bytes]).Single());
        _bench.Ask(get);

        Assert.Contains(Written.File.Name, refusal.Reason, StringComparison.Ordinal);
        Assert.Equal(Written.File.Name, _bench.Told.OfType<TelemetryEvent.ArchiveFileFailed>().Single().File);
        Assert.IsType<ClientResponse.Status>(Read(Written.Piece).Single());
        Assert.Empty(Orders.OfType<FileEffect.Delete>());
    }

    [Fact]
    public void A_gate_without_others_waits_for_its_slow_disk()
    {
        var get = new ClientRequest.GetJob(End());
        Disk(new FileInput.Stored(Written.File));

        _bench.Ask(get);
        _bench.Pass(Duration.FromSeconds(4));

        Assert.IsType<ClientResponse.Status>(Read(Written.Piece).Single());
    }

    [Fact]
    public void New_jobs_are_refused_until_the_disk_takes_the_ended_ones()
    {
        for (var i = 0; i < 3; i++) End();
        Disk(new FileInput.Lost(Written.File, "no space"));
        var submit = new ClientRequest.SubmitJob(Specs.Job());
        Assert.IsType<ClientResponse.Unavailable>(RepliesIn(_bench.Ask(submit)).Single());

        _bench.Pass(Duration.FromSeconds(3));
        Disk(new FileInput.Stored(Written.File));

        Assert.False(_bench.Job(GateBench.JobIn(_bench.Ask(submit))).IsEnded);
    }

    [Fact]
    public void Old_jobs_in_files_and_in_memory_are_reported_once_when_they_expire()
    {
        var retention = Duration.FromSeconds(1);
        _bench = BenchWith(Each with { Retention = retention });
        End();
        Disk(new FileInput.Stored(Written.File));
        End();

        _bench.Pass(Duration.FromSeconds(15));
        _bench.Restart();

        Assert.Equal([new(0, 2, retention)], _bench.Told.OfType<TelemetryEvent.JobsExpiredByAge>());
        Assert.Empty(_bench.Told.OfType<TelemetryEvent.JobsExpiredBySize>());
    }

    [Fact]
    public void Jobs_that_make_room_are_reported()
    {
        _bench = BenchWith(Each with { BytesMax = 1 });
        for (var i = 0; i < 2; i++)
        {
            End();
            Disk(new FileInput.Stored(Written.File));
        }

        _bench.Pass(Duration.FromSeconds(1));

        Assert.Equal([new(0, 1)], _bench.Told.OfType<TelemetryEvent.JobsExpiredBySize>());
    }

    [Fact]
    public void A_file_counts_as_missing_until_it_is_on_disk_again()
    {
        End();
        Disk(new FileInput.Stored(Written.File));
        var measured = _bench.Told.OfType<TelemetryEvent.ArchiveMeasured>();

        // The bench starts without files.
        _bench.Restart();
        _bench.Pass(Duration.FromSeconds(2));
        Assert.Equal(new(Written.File.Bytes, FilesMissing: 1), measured.Last());

        Read(Written.Piece);
        Disk(new FileInput.Stored(Written.File));
        _bench.Pass(Duration.FromSeconds(10));
        Assert.Equal(new(Written.File.Bytes, FilesMissing: 0), measured.Last());
    }

    [Fact]
    public void A_result_that_fits_into_no_file_is_reported_before_it_is_dropped()
    {
        var others = Enumerable.Range(0, 42).Select(number => $"dc-{number}").ToList();
        var topology = GateBench.OneGate;
        foreach (var name in others)
            topology = topology with { Datacenters = [.. topology.Datacenters, new(name, [Manager(name)])] };
        _bench = new GateBench(topology, _bench.Config);
        var (spec, outcome) = (Specs.Job(others.Count, only: others), Specs.Outcome());
        var (work, result) = (spec.Workflows[0], outcome.Workflows[0]);
        // Outputs would be shortened. These characters take three bytes each.
        result = result with { Outcome = result.Outcome with { Reason = new string('€', 1000) } };
        var numbers = Enumerable.Range(0, JobLimits.WorkflowsMax).ToList();
        spec = spec with { Workflows = numbers.ConvertAll(at => work with { Name = $"work-{at}" }) };
        outcome = outcome with { Workflows = numbers.ConvertAll(at => result with { Workflow = at }) };
        var job = _bench.Submit(spec);
        foreach (var slot in _bench.Job(job).Slots)
            _bench.Receive(Manager(slot.Datacenter), new Message.SlotReserved(slot.KeyIn(job), default));
        foreach (var slot in _bench.Job(job).Slots)
            _bench.Receive(Manager(slot.Datacenter), new Message.SlotFinished(slot.KeyIn(job), outcome));
        _bench.Pass(Duration.FromMilliseconds(100));
        var bytes = _bench.Job(job).Bytes;

        var next = End();

        Assert.Equal([new(job, bytes, 30 << 20)], _bench.Told.OfType<TelemetryEvent.ResultTooLarge>());
        Assert.Equal([next], _bench.Gate.Ledger.Newest([0], 9).Select(one => one.Id));

        static NodeId Manager(string datacenter) => NodeId.Of($"{datacenter}/manager-1");
    }

    [Fact]
    public void A_copy_needs_the_files_of_its_snapshot_and_of_its_log()
    {
        _bench = new GateBench(config: _bench.Config with { SnapshotEveryRecords = 8 });
        for (var files = 1; files <= 5; files++)
        {
            End();
            Disk(new FileInput.Stored(Written.File));
            var copies = new LedgerCopies();

            Assert.True(copies.TryAdd(_bench.Log.Snapshot, _bench.Log.Records.Select(one => one.Payload)));
            Assert.Equal(
                Orders.OfType<FileEffect.WritePiece>().Select(write => write.File),
                CopiedJobs.ReadGates(copies, groups: 1)?.Files);
            Assert.Equal(new JobCount(files, files), CopiedJobs.ReadGates(copies, groups: 1)?.Count([]));
        }

        Assert.NotEqual(0, _bench.Snapshots);
    }

    [Fact]
    public void A_job_leaves_the_memory_of_all_gates_soon_after_its_end()
    {
        var trio = new GateTrio(GateConfig.Default with { Archive = Each });

        var job = EndIn(trio);

        Assert.All(GateTrio.Gates, gate => Assert.NotNull(trio.LedgerOf(gate).FileOf(job)));
        Assert.DoesNotContain(trio.Events, told => told.Event is TelemetryEvent.ArchiveIncomplete);
    }

    [Fact]
    public void A_copy_with_an_entry_that_this_release_cannot_read_names_no_files()
    {
        var copies = new LedgerCopies();
        Assert.True(copies.TryAdd(_bench.Log.Snapshot, _bench.Log.Records.Select(one => one.Payload)));

        copies.Append(0, new byte[] { 255 });

        Assert.Null(CopiedJobs.ReadGates(copies, groups: 1));
    }

    [Fact]
    public void A_copy_whose_state_cannot_be_read_is_not_taken_for_an_empty_one()
    {
        var (writer, copies) = (new FieldWriter(), new LedgerCopies());
        var installed = new VsrRecord.LogInstalled(1, new(1, 7), default, new byte[] { 255 }, [], 1);
        GroupRecord.Write(writer, new GroupRecord(0, installed));
        Assert.True(copies.TryAdd(default, [writer.ToArray()]));

        Assert.Null(CopiedJobs.ReadGates(copies, groups: 1));
    }

    [Fact]
    public void A_gate_whose_archive_was_turned_off_still_knows_its_files()
    {
        // It already leads the first group while it replays the second.
        _bench = new GateBench(GateBench.OneGate with { LedgerGroups = 2 }, _bench.Config);
        var job = Enumerable.Range(0, 10).Select(_ => End()).First(one => one.Group == 1);
        Disk(new FileInput.Stored(Written.File));
        var later = new GateBench(_bench.Topology, _bench.Config with { Archive = null });

        later.Restore(_bench.Log.Records.Select(one => one.Payload), Duration.Zero);

        Assert.Equal(Written.File, later.Gate.Ledger.FileOf(job));
    }

    [Fact]
    public void A_slow_disk_is_not_blamed_for_the_files_that_other_gates_lack()
    {
        var trio = new GateTrio(GateConfig.Default with { Archive = Each });
        var (job, leader) = (EndIn(trio), trio.PrimaryOf(0));
        foreach (var other in GateTrio.Gates.Except([leader])) trio.FilesOf(other).Kept.Clear();
        trio.WithHungFiles = leader;

        var call = trio.Ask(leader, new ClientRequest.GetJob(job));
        trio.Pass(Duration.FromSeconds(3));

        Assert.IsType<ClientResponse.Unavailable>(trio.ReplyTo(call));
        Assert.DoesNotContain(trio.Events, told => told.Event is TelemetryEvent.ArchiveFileFailed);
    }

    [Fact]
    public void Each_file_is_checked_once_before_any_is_checked_again()
    {
        for (var i = 0; i < 5; i++)
        {
            End();
            Disk(new FileInput.Stored(Written.File));
        }

        var reads = Orders.OfType<FileEffect.ReadPiece>().Select(read => read.File);
        for (var second = 0; second < 28; second++) _bench.Pass(Duration.FromSeconds(1));

        Assert.Equal(5, reads.Take(5).Distinct().Count());
    }

    [Fact]
    public void A_gate_that_loads_128_files_refuses_to_load_another()
    {
        var jobs = new List<JobId>();
        for (var i = 0; i <= 128; i++)
        {
            jobs.Add(End());
            Disk(new FileInput.Stored(Written.File));
        }

        var replies = jobs.SelectMany(job => RepliesIn(_bench.Ask(new ClientRequest.GetJob(job)))).ToList();

        Assert.Equal(
            "the gate's disk cannot keep up",
            Assert.IsType<ClientResponse.Unavailable>(Assert.Single(replies)).Reason);
    }

    private static JobId EndIn(GateTrio trio)
    {
        var leader = trio.PrimaryOf(0);
        trio.Ask(leader, new ClientRequest.SubmitJob(Specs.Job()));
        trio.Pass(Duration.FromSeconds(5));
        var slot = trio.Told.Select(told => told.Message).OfType<Message.StartSlot>().First().Slot;
        trio.Tell(leader, new Message.SlotFinished(slot, Specs.Outcome()));
        trio.Pass(Duration.FromSeconds(2));
        return slot.Job;
    }

    private static GateBench BenchWith(ArchiveConfig archive) => new(
        GateBench.OneGate,
        GateBench.WithoutRetries with { Archive = archive, EndedJobsMax = 1, LiveJobsMax = 2 });

    private static List<ClientResponse> RepliesIn(IEnumerable<NodeEffect> effects) =>
        [.. effects.OfType<NodeEffect.Reply>().Select(reply => reply.Response)];

    private List<ClientResponse> Disk(FileInput told) => RepliesIn(_bench.When(new NodeInput.FileUsed(told)));

    private List<ClientResponse> Read(ReadOnlyMemory<byte> content) =>
        Disk(new FileInput.PieceRead(_bench.Id, Written.File, 0, content));

    private JobId End()
    {
        var slot = _bench.Run(Specs.Job(only: ["east"]));
        _bench.Receive(GateBench.East, new Message.SlotFinished(slot, Specs.Outcome()));
        _bench.Pass(Duration.FromMilliseconds(100));
        return slot.Job;
    }
}
