using CsCheck;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

public sealed class JobLedgerArchiveTests
{
    private static readonly ArchiveConfig Each =
        ArchiveConfig.Default with { JobsInMemory = 0, JobsPerFile = 1 };

    private static readonly JobCommand.JobsExpired NoLimits = new(Duration.Zero, long.MaxValue);

    private readonly JobLedgerBench _bench = new(endedPerGroupMax: 2);

    public JobLedgerArchiveTests() => _bench.When(NoLimits);

    private JobLedger Ledger => _bench.Ledger;

    [Fact]
    public void After_any_history_archived_jobs_read_and_list_as_before() =>
        Gen.Select(JobLedgerMove.Gen.List[20, 120], Gen.Int[1, 3]).Sample((moves, perFile) =>
        {
            var bench = new JobLedgerBench(endedPerGroupMax: 1);
            bench.When(NoLimits);
            foreach (var move in moves)
            {
                var (group, command) = move.Meaning(bench.Ledger);
                bench.When(command, group);
                if (bench.Ledger.Archive.Seal(0, Each with { JobsPerFile = perFile }, 1) is not { } file)
                    continue;
                var jobs = file.Entry.Ops.Select(op => bench.Job(new JobId(0, op))).ToList();
                var list = bench.Ledger.Newest([0, 1], 1000);

                Assert.Equal(JobVerdict.Applied, bench.When(file.Entry));
                bench.Restore();

                Assert.Equal(list, bench.Ledger.Newest([0, 1], 1000));
                Assert.All(jobs, job => Assert.Equal(file.Entry.File, bench.Ledger.FileOf(job.Id)));
                Assert.All(jobs, job => Assert.Equal(
                    Content.Of(job),
                    Content.Of(bench.Ledger.Archive.Read(job.Id, file.Content.Span, out _))));
            }
        });

    [Fact]
    public void A_group_with_an_archive_drops_no_job_while_its_files_are_late()
    {
        JobId[] jobs = [End(), End(), End()];

        Assert.Equal(jobs, Ledger.All.Select(job => job.Id));
        Assert.True(Ledger.Archive.IsBehind(0));
    }

    [Fact]
    public void A_job_whose_datacenter_may_still_report_stays_in_memory_within_the_limits()
    {
        var late = EndUnreported();
        Assert.Null(Ledger.Archive.Seal(0, Each, 1));

        End();
        End();

        Assert.Equal([late.Job.Op], Seal().Entry.Ops);
    }

    [Fact]
    public void A_file_is_refused_if_its_job_changed_since()
    {
        var late = EndUnreported();
        End();
        End();
        var file = Seal();
        _bench.Report(late);

        Assert.Equal(JobVerdict.Stale, _bench.When(file.Entry));
    }

    [Fact]
    public void A_file_is_refused_once_gates_may_have_deleted_it()
    {
        End();
        var first = Seal();
        var second = End();
        var other = FileId.OfArchive(0, Ledger.AppliedOp(0), [1]);
        _bench.When(new JobCommand.JobsArchived(other, [second.Op]));

        Assert.Equal(JobVerdict.Stale, _bench.When(first.Entry));
    }

    [Fact]
    public void The_oldest_files_go_when_there_are_too_many_bytes()
    {
        JobId[] jobs = [Archive(), Archive(), Archive()];

        _bench.When(NoLimits with { BytesMax = Ledger.ArchiveOf(0)!.Bytes - 1 });

        Assert.Equal([jobs[2], jobs[1]], Ledger.Newest([0], 9).Select(job => job.Id));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Groups_share_the_size_limit_and_the_oldest_files_go_first(int tooMany)
    {
        var (ledger, op, jobs) = (new JobLedger(1), 0L, new List<JobId>());
        void Apply(int group, JobCommand command) => ledger.Apply(group, ++op, new WallTime(op), command);
        // The first file stays, because it is the newest of its group.
        int[] groups = [2, 1, 0, 1, 0, 0, 0, 0, 0, 1];
        foreach (var group in groups)
        {
            Apply(group, NoLimits);
            Apply(group, JobLedgerBench.Created(Specs.Job()));
            jobs.Add(new JobId(group, op));
            Apply(group, new JobCommand.CancelRequested(jobs[^1]));
            Apply(group, ledger.Archive.Seal(group, Each, 3)!.Entry);
        }

        var excess = tooMany * jobs.Min(job => ledger.FileOf(job)!.Value.Bytes);
        var config = Each with { BytesMax = ledger.Archive.Bytes - excess };
        foreach (var group in groups) Apply(group, ledger.Archive.ExpiryOf(group, config));

        Assert.Equal(jobs.Skip(1).Take(tooMany), jobs.Where(job => ledger.FileOf(job) is null));
    }

    [Fact]
    public void Retention_ends_jobs_in_files_and_in_memory_but_no_open_job()
    {
        var open = _bench.Create(Specs.Job());
        Archive();
        End();
        var recent = End();

        _bench.When(NoLimits with { Retention = Duration.FromSeconds(2) });

        Assert.Equal([recent, open], Ledger.Newest([0], 9).Select(job => job.Id));
    }

    [Fact]
    public void The_list_has_no_gaps_when_jobs_end_in_any_order_and_files_expire() => Gen.Int[1, 3000].Sample(
        delay =>
        {
            var (ledger, op) = (new JobLedger(1), 0L);
            void Apply(JobCommand command) => ledger.Apply(0, ++op, new WallTime(op), command);
            Apply(NoLimits);
            for (var i = 0; i < 3000; i++) Apply(JobLedgerBench.Created(Specs.Job(name: $"job-{i}")));
            var all = ledger.All.Select(job => job.Id).ToList();
            foreach (var id in all.OrderBy(id => id.Op + (long)(id.Hash % (ulong)delay)))
                Apply(new JobCommand.CancelRequested(id));
            while (ledger.Archive.Seal(0, Each with { JobsPerFile = 100 }, 1) is { } file) Apply(file.Entry);

            for (var files = 30; files > 1; files--)
            {
                Assert.Equal(
                    all.Where(id => ledger.FileOf(id) is not null).OrderDescending().Take(1000),
                    ledger.Newest([0], 1000).Select(job => job.Id));
                Apply(NoLimits with { BytesMax = ledger.ArchiveOf(0)!.Bytes - 1 });
            }
        },
        iter: 2);

    [Fact]
    public void A_filter_reaches_past_the_limit_into_the_archive_and_says_where_it_ends()
    {
        var (ledger, op) = (new JobLedger(1), 0L);
        void Apply(JobCommand command) => ledger.Apply(0, ++op, new WallTime(op), command);
        Apply(NoLimits);
        var rare = new List<JobId>();
        for (var i = 0; i <= 1200; i++)
        {
            if (i == 1000) Assert.Null(ledger.UnlistedUntil([0]));
            Apply(JobLedgerBench.Created(Specs.Job(name: i % 300 == 0 ? "rare" : "usual")));
            if (i % 300 == 0) rare.Insert(0, new JobId(0, op));
            if (i < 1200) Apply(new JobCommand.CancelRequested(new JobId(0, op)));
            if (ledger.Archive.Seal(0, Each with { JobsPerFile = 100 }, 1) is { } file) Apply(file.Entry);
        }

        var found = ledger.Newest([0], 9, new JobFilter("rare"));

        Assert.Equal(rare[..4], found.Select(job => job.Id));
        Assert.Equal(
            rare[1..3], ledger.Newest([0], 2, new JobFilter("rare", JobState.Cancelled)).Select(j => j.Id));
        Assert.Empty(ledger.Newest([0], 9, new JobFilter("rare", Owner: "ci")));
        Assert.InRange(
            ledger.UnlistedUntil([0, 1])!.Value.UnixMilliseconds, rare[4].Op, found[3].Id.Op - 1);
    }

    [Fact]
    public void Damaged_bytes_of_a_file_or_a_state_are_read_or_refused_with_a_reason()
    {
        var job = End();
        var file = Seal();
        _bench.When(file.Entry);
        var state = Ledger.Encode(0);

        Gen.Select(Gen.Int[0, 9999], Gen.Byte).Sample(
            (at, value) =>
            {
                byte[] Damaged(byte[] all) => [.. all.Select((b, i) => i == at % all.Length ? value : b)];
                var ledger = new JobLedger(1);
                var read = ledger.Archive.Read(job, Damaged(file.Content.ToArray()), out var fault);
                Assert.Equal(read is null, fault.Length > 0);
                var isRestored = ledger.TryRestore(0, Damaged(state), out fault);
                Assert.Equal(isRestored, fault.Length == 0);
                Assert.InRange(ledger.Newest([0], 9).Count, 0, 1);
            },
            iter: 5000);
    }

    [Fact]
    public void Only_the_exact_name_of_a_file_reads_as_that_file() =>
        Gen.Select(Gen.Int[0, 1023], Gen.Long[1, long.MaxValue], Gen.Int[0, 80], Gen.Char["-09ax +"]).Sample(
            (group, op, at, added) =>
            {
                var file = FileId.OfArchive(group, op, [1, 2]);
                Assert.Equal(file, FileId.OfArchive(file.Name));
                Assert.NotEqual(file, FileId.OfArchive(file.Name.Insert(at, $"{added}")));
            });

    [Fact]
    public void Equal_specs_are_shared_and_a_spec_outlives_the_cache()
    {
        var (first, second) = (_bench.Create(Specs.Job()), _bench.Create(Specs.Job()));
        for (var i = 1; i <= SpecCache.SpecsMax; i++)
            Ledger.Apply(1, i, default, JobLedgerBench.Created(Specs.Job(name: $"job-{i}")));

        Assert.Same(_bench.Job(first).Stored, _bench.Job(second).Stored);
        Assert.Equal(Content.Of(Specs.Job()), Content.Of(_bench.Job(first).Spec));
    }

    [Fact]
    public void A_file_cannot_have_been_sealed_after_its_own_entry()
    {
        var job = End();

        var file = FileId.OfArchive(0, Ledger.AppliedOp(0) + 1, [1]);

        Assert.Equal(JobVerdict.Conflict, _bench.When(new JobCommand.JobsArchived(file, [job.Op])));
    }

    private SealedJobs Seal() => Ledger.Archive.Seal(0, Each, 1)!;

    private JobId End()
    {
        var job = _bench.Create(Specs.Job());
        _bench.Report(_bench.Start(job, 0, "east"));
        return job;
    }

    private SlotKey EndUnreported()
    {
        var slot = _bench.Start(_bench.Create(Specs.Job()), 0, "east");
        _bench.When(new JobCommand.DeadlineReached(slot.Job));
        return slot;
    }

    private JobId Archive()
    {
        var job = End();
        Assert.Equal(JobVerdict.Applied, _bench.When(Seal().Entry));
        return job;
    }
}
