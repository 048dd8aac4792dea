using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Protocol;

public sealed class MessageSizeTests
{
    private static readonly SlotKey Slot = new(new JobId(1, 1), 0, 0);

    private static readonly AttemptStats LargestStats = Largest();

    [Fact(Explicit = true)]
    public void The_largest_result_of_a_slot_fits_into_an_entry_of_a_log()
    {
        var outcome = new AttemptOutcome(
            AttemptState.Failed, Wide(JobLimits.ReasonLengthMax), int.MinValue, LargestStats,
            new byte[JobLimits.OutputBytesMax])
        {
            Kill = LargestKill(),
        };
        // All retries that a job can have.
        var repeated = JobLimits.RetryBudgetMax / EarlierAttempt.CountMax;
        EarlierAttempt[] earlier =
        [
            .. Enumerable.Range(1, EarlierAttempt.CountMax)
                .Select(attempt => EarlierAttempt.Of(attempt, Wide(JobLimits.NameLengthMax), outcome)),
        ];
        var finished = new Message.SlotFinished(Slot, new SlotOutcome(
            SlotState.Failed, Wide(JobLimits.ReasonLengthMax),
            [
                .. Indices().Select(i => new WorkflowResult(i, 1, Wide(JobLimits.NameLengthMax), outcome)
                {
                    Earlier = i < repeated ? earlier : [],
                }),
            ]));

        var reported = JobCommandCodec.Encode(new JobCommand.SlotReported(Slot, finished.Outcome));
        Assert.InRange(reported.Length, VsrFields.CommandBytesMax / 4, VsrFields.CommandBytesMax);
        Assert.InRange(Encoded.Of(finished).Length, VsrFields.CommandBytesMax / 4, VsrFields.CommandBytesMax);
    }

    [Fact]
    public void A_large_result_has_its_latencies_less_finely()
    {
        var outcome = new AttemptOutcome(
            AttemptState.Completed, "", 0, LargestStats with { ErrorKinds = [] }, ReadOnlyMemory<byte>.Empty);
        var finished = new Message.SlotFinished(Slot, new SlotOutcome(
            SlotState.Completed, "", [.. Indices().Select(i => new WorkflowResult(i, 1, "w", outcome))]));

        var read = Assert.IsType<Message.SlotFinished>(Encoded.Read(Encoded.Of(finished))).Outcome;

        var (first, stats) = (outcome.Stats.Latency, read.Workflows[^1].Outcome.Stats.Latency);
        Assert.Equal((first.Count, first.Min, first.Max), (stats.Count, stats.Min, stats.Max));
        Assert.InRange(
            stats.Quantile(950_000).Nanoseconds / (double)first.Quantile(950_000).Nanoseconds, 0.95, 1.05);
    }

    [Fact]
    public void The_largest_progress_of_a_slot_fits_into_a_message()
    {
        var progress = Indices().Select(i =>
            new WorkflowProgress(i, WorkflowPhase.Running, Wide(JobLimits.NameLengthMax), LargestStats));
        var progressed = new Message.SlotProgressed(Slot, new BootId(1), long.MaxValue, [.. progress]);

        Assert.InRange(Encoded.Of(progressed).Length, Frame.PayloadBytesMax / 8, Frame.PayloadBytesMax);
    }

    [Fact]
    public void The_largest_list_of_jobs_fits_into_a_message()
    {
        var summary = new JobSummary(
            Slot.Job, Wide(JobLimits.NameLengthMax), JobState.Failed, Wide(JobLimits.ReasonLengthMax),
            new WallTime(0))
        {
            Ending = new JobEnding(JobConclusion.Failed, long.MaxValue, long.MaxValue),
        };
        var jobs = new ClientResponse.Jobs(
            [.. Enumerable.Repeat(summary, ProtocolLimits.JobsListMax)],
            [.. Enumerable.Repeat(new string('g', NodeId.LengthMax), ProtocolLimits.GatesMax)]);

        var bytes = Encoded.Of(new Message.ClientAnswer(1, jobs));

        Assert.InRange(bytes.Length, 1, Frame.PayloadBytesMax);
        Assert.Equal(Content.Of<ClientResponse>(jobs), Content.Of(ResponseIn(bytes)));
    }

    [Fact(Explicit = true)]
    public void A_status_that_is_too_large_becomes_an_answer_that_says_so()
    {
        var status = new Message.ClientAnswer(1, new ClientResponse.Status(Huge()));
        var cancel = new Message.ClientAnswer(1, new ClientResponse.CancelAccepted(Huge()));

        var unavailable = ResponseIn(Encoded.Of(status));
        var cancelled = ResponseIn(Encoded.Of(cancel));

        Assert.Matches(
            "^the response has [0-9]+ bytes; at most 16777216 fit into a message$",
            Assert.IsType<ClientResponse.Unavailable>(unavailable).Reason);
        Assert.Matches(
            "^the job is being cancelled, but the response has [0-9]+ bytes; at most 16777216 fit into a ",
            Assert.IsType<ClientResponse.OutcomeUnknown>(cancelled).Reason);
    }

    [Fact]
    public void A_status_keeps_all_outputs_that_fit_into_it_together()
    {
        var outcome = new AttemptOutcome(AttemptState.Completed, "", 0, AttemptStats.None, new byte[60_000]);
        var results = Enumerable.Range(0, 10).Select(i => new WorkflowResult(i, 1, "w", outcome));
        var ended = new SlotOutcome(SlotState.Completed, "", [.. results]);
        var slot = new SlotStatus(0, "dc-a", SlotPhase.Running, "", ended, []);
        var answer = new Message.ClientAnswer(1, new ClientResponse.Status(Huge() with { Slots = [slot] }));

        var read = Assert.IsType<ClientResponse.Status>(ResponseIn(Encoded.Of(answer))).Job;

        Assert.All(read.Slots[0].Outcome!.Workflows, one => Assert.Equal(60_000, one.Outcome.Output.Length));
    }

    private static ClientResponse ResponseIn(byte[] bytes) =>
        Assert.IsType<Message.ClientAnswer>(Encoded.Read(bytes)).Response;

    private static JobStatus Huge()
    {
        var workflow = new WorkflowSpec(
            "w", WorkflowKind.Exec, 1, Duration.Zero, Duration.Zero, null, null, [], null,
            new ExecSpec(["true"]), null);
        var spec = new JobSpec(
            "huge", new DatacenterChoice(4, [], []), null, null, null, null, [],
            [.. Enumerable.Repeat(workflow, JobLimits.WorkflowsMax)]);
        var progress = Indices()
            .Select(i => new WorkflowProgress(i, WorkflowPhase.Running, "", LargestStats));
        var slot = new SlotStatus(0, "dc-a", SlotPhase.Running, "", null, [.. progress]);
        return new JobStatus(
            Slot.Job, spec, JobState.Running, "", 1, new WallTime(0), null,
            [.. Enumerable.Repeat(slot, 8)]);
    }

    // A day of a million requests a second whose latencies fill every bucket from 10 us to a minute.
    private static AttemptStats Largest()
    {
        const long requests = 86_400_000_000;
        var (from, to) = (HistogramBuckets.IndexOf(10_000), HistogramBuckets.IndexOf(60_000_000_000));
        var latency = LatencyHistogram.From(Enumerable.Range(from, to - from)
            .Select(bucket => (HistogramBuckets.MiddleOf(bucket) / 1_000, requests / (to - from) / 2)));
        var kinds = Enumerable.Range(0, JobLimits.ErrorKindsMax)
            .Select(i => (char)('a' + i) + Wide(JobLimits.NameLengthMax - 1))
            .Select(kind => new ErrorCount(kind, requests));
        return new AttemptStats(requests, requests, requests, JobLimits.BytesReceivedMax, latency, [.. kinds])
        {
            Failed = latency,
            Lag = latency,
            Ran = Duration.FromMinutes(24 * 60),
        };
    }

    private static ResourceKill LargestKill()
    {
        const long most = ResourceKill.NumberMax;
        return new ResourceKill(
            GuardDimension.Memory, long.MaxValue, long.MaxValue, long.MaxValue, long.MaxValue,
            [.. Enumerable.Repeat(new KillSample(most, most, most, most), ResourceKill.SamplesMax)],
            [.. Enumerable.Repeat(
                new GuardMove(GuardLevel.Throttle, GuardLevel.Kill, most), ResourceKill.MovesMax)],
            1 << 22, true)
        {
            Enforcer = new string('e', ResourceKill.EnforcerLengthMax),
        };
    }

    private static IEnumerable<int> Indices() => Enumerable.Range(0, JobLimits.WorkflowsMax);

    // Three bytes a character.
    private static string Wide(int length) => new('\u4E00', length);
}
