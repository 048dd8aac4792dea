using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;
using Hyperscale.Det.Tests.Core.Results.Reports;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class PhaseTests
{
    private const string Http = """
        { "name": "w", "kind": "http", "rate": 10, "duration": "100s", "http": { "url": "http://h/" } }
        """;

    private const string Steps = """
        { "name": "w", "kind": "http", "vus": 1, "duration": "9s",
          "setup": [{ "name": "login", "url": "http://h/" }],
          "steps": [{ "name": "a", "url": "http://h/" }, { "name": "b", "url": "http://h/" }] }
        """;

    private const string Tool = """
        { "name": "t", "kind": "wrk", "vus": 1, "duration": "9s", "tool": { "url": "http://h/" } }
        """;

    private static readonly Gen<TrafficStats> Traffic =
        from statuses in Gen.Int[200, 260].List[0, 50]
        from times in Gen.Long[0, 1_000_000].List[1, 5]
        from phase in Gen.Enum<Phase>()
        select new TrafficStats(
            statuses.Count, times.Count, times[0],
            [new PhaseStats(phase, LatencyHistogram.From(times.Select(time => (time, 1L))))],
            StatusCount.Sum(statuses.Select(status => new StatusCount(status, 1))));

    [Theory]
    [InlineData("waiting.p95Ms < 1", "waiting.p95Ms < 1", Phase.Waiting)]
    [InlineData("TLS.P99.9ms<1", "tls.p99.9Ms<1", Phase.Tls)]
    [InlineData("firstevent.avgMs > 2", "firstEvent.avgMs > 2", Phase.FirstEvent)]
    public void A_phase_can_stand_before_a_metric(string written, string text, Phase phase) =>
        Assert.Equal((text, phase), (Read(written).Text, Read(written).Phase!.Value));

    [Theory]
    [InlineData("waiting < 1", "such as waiting.p95Ms")]
    [InlineData("waiting.errorRate < 1", "such as waiting.p95Ms")]
    [InlineData("dns.p95Ms < 1", "one of lookup, connecting")]
    public void A_wrong_condition_on_a_phase_is_told_what_to_use(string text, string hint)
    {
        Assert.False(ThresholdGrammar.TryRead(text, out _, out var allowed));
        Assert.Contains(hint, allowed, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"waiting.p95Ms < 1\"", $"{Http}, {Tool}", "workflow 't', which measures no phases")]
    [InlineData("\"firstEvent.p95Ms < 1\"", Http, "needs a step with stream")]
    [InlineData("""{ "condition": "p95Ms < 1", "step": "login" }""", Steps, "is a setup step")]
    public void A_threshold_that_can_measure_nothing_is_refused(string threshold, string all, string fault)
    {
        var faults = TestJob.FaultsOf(Job(threshold, all));

        Assert.Contains(fault, Assert.Single(faults).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("waiting.p95Ms < 6", false)]
    [InlineData("waiting.maxMs < 6", true)]
    [InlineData("tls.maxMs < 1000", true)]
    public void A_threshold_judges_its_phase_and_is_crossed_without_it(string text, bool isCrossed) =>
        Assert.Equal(isCrossed, Judge(text, Waited(100, slow: 1)).IsCrossed);

    [Fact]
    public void A_threshold_is_crossed_if_an_older_release_made_some_of_its_requests()
    {
        var sum = AttemptStats.Sum([Waited(100, slow: 0), Waited(1, slow: 0) with { Traffic = null }]);
        var verdict = Judge("waiting.p95Ms < 1000", sum);

        Assert.Equal((true, null), (verdict.IsCrossed, verdict.MeasuredMillionths));
        Assert.Contains(
            EndedJob.NotesOf(TestJob.ReadValid(Job("", Http)), sum),
            note => note.Contains("cover only 100 of 101 requests", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a", false)]
    [InlineData("b", true)]
    public void A_threshold_on_a_step_judges_the_phase_of_that_step(string step, bool isCrossed)
    {
        var stats = Waited(2, slow: 1) with { Steps = [Step("a", Waited(1, 0)), Step("b", Waited(1, 1))] };
        var status = Running($$"""{ "condition": "waiting.p95Ms < 6", "step": "{{step}}" }""", Steps, stats);

        Assert.Equal(isCrossed, JobReport.Of(status).Thresholds[0].IsCrossed);
    }

    [Theory]
    // 1000 requests are planned, so ten of them may be slow.
    [InlineData(10, true, false)]
    [InlineData(11, true, true)]
    [InlineData(11, false, false)]
    public void A_job_ends_early_only_if_the_known_phases_lose_it(long slow, bool isKnown, bool isLost)
    {
        var stats = Waited(50, slow) with { Ran = Duration.FromSeconds(5) };
        var status = Running(
            """{ "condition": "waiting.p99Ms < 100", "abort": true }""", Http,
            isKnown ? stats : stats.WithoutDetails());

        Assert.Equal(isLost, LostThreshold.In(status) is not null);
    }

    [Fact]
    public void Sums_do_not_depend_on_their_order_and_survive_the_codec() => Traffic.List[1, 4].Sample(
        parts =>
        {
            var all = parts.ConvertAll(part => AttemptStats.None with { Traffic = part });
            var bytes = Bytes(AttemptStats.Sum(all));
            var reader = new FieldReader(bytes);
            var read = AttemptStats.Read(ref reader)!;

            Assert.Equal(bytes, Bytes(AttemptStats.Sum(Enumerable.Reverse(all))));
            Assert.Equal(bytes, Bytes(read));
            Assert.Equal(parts.Sum(part => part.Requests), read.Traffic!.Statuses.Sum(one => one.Count));
        });

    [Fact]
    public void Steps_that_are_not_load_change_no_number_of_the_load()
    {
        var before = (Waited(3, 3) with { Steps = [Step("a", Waited(3, 3))] }).AsApart(StepRole.Before);
        var sum = AttemptStats.Sum([before, Waited(10, 0), before]);

        Assert.Equal(Bytes(AttemptStats.Sum([Waited(10, 0)])), Bytes(sum with { Apart = [] }));
        Assert.Equal(6, Assert.Single(Assert.Single(sum.Apart).Steps).Requests);
    }

    [Fact]
    public void A_stored_threshold_keeps_even_the_first_phase()
    {
        var writer = new FieldWriter();
        Threshold.Write(writer, Read("lookup.maxMs < 1"));
        var reader = new FieldReader(writer.ToArray());

        Assert.Equal(Phase.Lookup, Threshold.Read(ref reader)!.Phase);
    }

    [Fact(Explicit = true)]
    public void The_largest_status_keeps_the_phases_that_a_threshold_needs()
    {
        // From a microsecond to a minute, as the widest buckets have it.
        var wide = LatencyHistogram.From(Enumerable.Range(80, 208)
            .Select(i => (HistogramBuckets.MiddleOf(i * 16) / 1000, 1_000_000L)));
        var traffic = new TrafficStats(1, 0, 0, [.. PhaseNames.All.Select(p => new PhaseStats(p, wide))], []);
        var one = AttemptStats.None with { Requests = 1, Traffic = traffic };
        var names = Enumerable.Range(1, JobLimits.StepsMax - 1).Select(i => $"s{i}").Append("b");
        var status = Running(
            """{ "condition": "waiting.minMs < 1", "step": "b" }""", Steps,
            one with { Steps = [.. names.Select(name => Step(name, one))] });
        var slots = Enumerable.Range(0, JobLimits.DatacentersMax)
            .Select(i => status.Slots[0] with { Slot = i, Datacenter = $"dc-{i}" });
        var spec = status.Spec with { Datacenters = status.Spec.Datacenters with { Count = slots.Count() } };
        var writer = new FieldWriter();
        JobFields.Write(writer, status with { Spec = spec, Slots = [.. slots] });
        var reader = new FieldReader(writer.ToArray());

        Assert.InRange(writer.Length, 0, JobLimits.StatusBytesMax);
        Assert.False(JobReport.Of(JobFields.ReadJobStatus(ref reader)!).Thresholds[0].IsCrossed);
    }

    private static string Job(string threshold, string workflows) =>
        $$"""{ "name": "j", "thresholds": [{{threshold}}], "workflows": [{{workflows}}] }""";

    private static JobStatus Running(string threshold, string workflow, AttemptStats stats) => new(
        new JobId(1, 2), TestJob.ReadValid(Job(threshold, workflow)), JobState.Running, "", 1, default, null,
        [
            new SlotStatus(
                0, "dc-a", SlotPhase.Running, "", null,
                [new WorkflowProgress(0, WorkflowPhase.Running, "a1", stats) { Attempt = 1 }]),
        ]);

    private static Threshold Read(string text)
    {
        Assert.True(ThresholdGrammar.TryRead(text, out var threshold, out var allowed), allowed);
        return threshold;
    }

    private static ThresholdVerdict Judge(string text, AttemptStats stats) =>
        ThresholdVerdict.Of(Read(text), new ThresholdNumbers(stats));

    // Every latency is a second. Requests wait 5 ms of it, or 500 ms if they are slow.
    private static AttemptStats Waited(long requests, long slow)
    {
        var waiting = LatencyHistogram.From([(5_000, requests - slow), (500_000, slow)]);
        return AttemptStats.None with
        {
            Requests = requests,
            Succeeded = LatencyHistogram.From([(1_000_000, requests)]),
            Traffic = new TrafficStats(requests, 0, 0, [new PhaseStats(Phase.Waiting, waiting)], []),
        };
    }

    private static StepStats Step(string name, AttemptStats of) =>
        new(name, of.Requests, 0, 0, of.Succeeded, of.Failed) { Traffic = of.Traffic };

    private static byte[] Bytes(AttemptStats stats)
    {
        var writer = new FieldWriter();
        AttemptStats.Write(writer, stats);
        return writer.ToArray();
    }
}
