using CsCheck;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

public sealed class JobCommandCodecTests
{
    private static readonly Gen<string> Name = Gen.String[Gen.Char['a', 'z'], 1, 20];

    private static readonly Gen<JobCommand> Command = Gen.OneOf<JobCommand>(
        JobGens.JobSpec.Select(spec => JobLedgerBench.Created(spec)),
        Gen.Select(JobGens.JobSpec, KeyGens.Reserved, JobLedgerBench.Created),
        Gen.Select(JobGens.JobSpec, JobGens.Terms, (spec, terms) =>
            new JobCommand.JobCreated(spec, null, terms)),
        Gen.Select(JobGens.JobSpec, Name.List[1, JobLimits.DatacentersMax], (spec, datacenters) =>
            JobLedgerBench.Created(spec) with { Datacenters = datacenters }),
        Gen.Select(JobGens.JobSpec, Name, (spec, name) => JobLedgerBench.Created(spec) with { Owner = name }),
        JobGens.JobId.Select(job => new JobCommand.JobHeld(job)),
        JobGens.JobStatus.Select(job => new JobCommand.JobJudged(job.Id, job.Id.Op, job.Verdict)),
        Gen.Int[1, 1000].Select(minor => new JobCommand.VersionRaised(minor)),
        JobGens.JobId.Select(job => new JobCommand.JobResumed(job)),
        JobGens.JobId.Select(job => new JobCommand.OnceStarted(job)),
        JobGens.AttemptKey.Select(attempt => new JobCommand.RetryCounted(attempt)),
        Gen.Select(JobGens.SlotKey, Gen.Int[1, JobLimits.RetryBudgetMax], Gen.Long[1, 1L << 40],
            (slot, amount, revision) => new JobCommand.BudgetShare(slot, amount, revision)),
        Gen.Select(KeyGens.Reserved, JobGens.Reason, (key, why) => new JobCommand.JobRefused(key, why)),
        Gen.Select(JobGens.JobId, JobGens.Reason, (job, why) => new JobCommand.JobWithdrawn(job, why)),
        Gen.Select(Gen.Long[0, 1L << 60], Gen.Long[0, 1L << 40], (time, bytes) =>
            new JobCommand.JobsExpired(new Duration(time), bytes)),
        Gen.Select(Gen.Int[0, 1023], Gen.Long[1, 1L << 40].List[1, 20], (group, ops) =>
            new JobCommand.JobsArchived(FileId.OfArchive(group, ops[0], [1]), [.. ops.Distinct().Order()])),
        KeyGens.Retention.Select(retention => new JobCommand.KeysExpired(retention)),
        Gen.Select(JobGens.SlotKey, Name, (slot, dc) => new JobCommand.SlotAssigned(slot, dc)),
        JobGens.SlotKey.Select(slot => new JobCommand.SlotStarting(slot)),
        Gen.Select(JobGens.SlotKey, JobGens.Reason, (slot, why) => new JobCommand.SlotReleased(slot, why)),
        Gen.Select(JobGens.SlotKey, JobGens.SlotOutcome, Gen.Bool, (slot, outcome, joins) =>
            new JobCommand.SlotReported(slot, outcome) { JoinsCancelled = joins }),
        Gen.Select(JobGens.JobId, JobGens.Reason.Null(), (job, crossed) =>
            new JobCommand.CancelRequested(job) { Crossed = crossed }),
        Gen.Select(JobGens.SlotKey, JobGens.SlotOutcome, (slot, last) => new JobCommand.SlotLost(slot, last)),
        Gen.Select(JobGens.SlotKey, Gen.Long[0, 1L << 40], JobGens.SlotOutcome.Null(), (slot, runs, last) =>
            new JobCommand.SlotSaved(slot, [new(1, runs, runs / 2)], last)),
        Gen.Select(JobGens.JobId, Gen.Bool, (job, waits) =>
            new JobCommand.DeadlineReached(job) { Waiting = waits ? ["east"] : [] }),
        JobGens.SlotKey.Select(slot => new JobCommand.SlotWaiting(slot)),
        Gen.Select(JobGens.SlotKey, JobGens.Reason, (slot, to) => new JobCommand.SlotMoved(slot, "dc-b")),
        Gen.Select(JobGens.JobId, JobGens.Reason, (job, why) => new JobCommand.JobUnplaceable(job, why)));

    [Fact]
    public void Every_command_reads_back() => Command.Sample(command =>
    {
        var back = JobCommandCodec.Decode(JobCommandCodec.Encode(command), out var fault);
        Assert.True(back is not null, fault);
        Assert.Equal(Content.Of(command), Content.Of(back));
    });

    [Theory]
    [InlineData(true, 7, 3)]
    [InlineData(false, 0, 0)]
    public void An_old_entry_gets_terms_and_an_even_share_of_their_retries(
        bool hasTerms, int budget, int share)
    {
        var spec = Specs.Job(count: 2);
        var terms = new JobTerms(budget, 0, 2, Deadline: null, LateResultPolicy.LogOnly)
        {
            EndsWithoutNumbers = true,
            IgnoresRejection = true,
            IsBeforeProofs = true,
        };
        var writer = new FieldWriter();
        var mark = writer.Begin(1);
        writer.Nested(1, spec, JobFields.Write);
        if (hasTerms) writer.Nested(3, terms, JobTerms.Write);
        writer.End(mark);

        var created = Assert.IsType<JobCommand.JobCreated>(JobCommandCodec.Decode(writer.ToArray(), out _));

        Assert.Equal((terms, share), (created.Terms, created.EvenShare));
        var again = JobCommandCodec.Decode(JobCommandCodec.Encode(created), out _);
        Assert.Equal(share, Assert.IsType<JobCommand.JobCreated>(again).EvenShare);
    }

    [Fact]
    public void Every_case_is_among_those_that_are_tried()
    {
        var seen = new HashSet<Type>();
        Command.Sample(command => { lock (seen) seen.Add(command.GetType()); }, iter: 300);

        Assert.Equal(
            Content.CasesOf(typeof(JobCommand)).OrderBy(type => type.Name),
            seen.OrderBy(type => type.Name));
    }

    [Fact]
    public void A_command_that_is_cut_off_anywhere_is_refused_with_a_reason() =>
        Gen.Select(Command, Gen.Int[1, 1 << 20]).Sample((command, cut) =>
        {
            var bytes = JobCommandCodec.Encode(command);
            var rest = bytes.AsSpan(0, bytes.Length - 1 - (cut % bytes.Length));
            Assert.Null(JobCommandCodec.Decode(rest, out var fault));
            Assert.NotEmpty(fault);
        });

    [Fact]
    public void A_damaged_spec_is_the_same_fault_with_and_without_the_cache()
    {
        var writer = new FieldWriter();
        var command = writer.Begin(1);
        writer.End(writer.Begin(1));
        writer.End(command);

        Assert.Null(JobCommandCodec.Decode(writer.Written, out var expected));
        Assert.Null(JobCommandCodec.Decode(writer.Written, out var fault, new SpecCache()));
        Assert.Contains("spec: ", fault, StringComparison.Ordinal);
        Assert.Equal(expected, fault);
    }

    [Fact]
    public void Bytes_of_any_kind_do_no_harm() => Gen.Byte.Array[0, 200].Sample(bytes =>
    {
        var command = JobCommandCodec.Decode(bytes, out var fault);
        Assert.True(command is not null || fault.Length > 0);
    });

    [Fact]
    public void A_reason_that_is_too_long_is_cut_between_characters()
    {
        var reason = new string('x', JobLimits.ReasonLengthMax - 1) + "\U0001F600";
        var bytes = JobCommandCodec.Encode(new JobCommand.SlotReleased(default, reason));

        var back = Assert.IsType<JobCommand.SlotReleased>(JobCommandCodec.Decode(bytes, out _));
        Assert.Equal(reason[..^2], back.Reason);
    }
}
