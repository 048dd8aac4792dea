using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class DecisionNotesTests
{
    private const string File = """
        { "name": "j", "datacenters": { "count": 2 }, "slo": { "p95Ms": 50 },
          "bestEffort": { "minDcs": 1 },
          "workflows": [{ "name": "w", "kind": "http", "duration": "2s", "vus": 1,
                          "http": { "url": "http://shop/" } }] }
        """;

    [Fact]
    public void A_job_on_which_nothing_acted_has_no_notes() => Assert.Empty(Lines(Job(Took(10), Took(10))));

    [Fact]
    public void A_missed_slo_names_the_target_and_only_the_slow_datacenter()
    {
        var line = Assert.Single(Lines(Job(Took(10), Took(200))));

        Assert.Matches(
            @"^slo: .*p95 within 50 ms, but .*shop.* takes 200 ms in dc-1\. .*not a threshold", line);
    }

    [Fact]
    public void Among_several_steps_the_slowest_is_named_and_no_host()
    {
        var stats = Took(10) with { Steps = [Step("home", 10), Step("image", 400), Step("pay", 90)] };

        var line = Assert.Single(Lines(Job(stats, Took(10))));

        Assert.Matches(@"but step 'image' of workflow 'w' takes (399|40[01]) ms in dc-0\. ", line);

        static StepStats Step(string name, int milliseconds) =>
            new(name, Took(milliseconds).Requests, 0, 0, Took(milliseconds).Succeeded, Took(1).Failed);
    }

    [Theory]
    [InlineData(GuardDimension.Cpu, 0, "warned for 9 s near its budget.cpuPercent; a warning changes no")]
    [InlineData(GuardDimension.Cpu, 4, "throttled for 4 s at its budget.cpuPercent, so its numbers include")]
    [InlineData(GuardDimension.Memory, 4, "throttled for 4 s at its budget.memoryBytes, so it started no")]
    public void A_guard_tells_for_how_long_it_acted_and_what_that_means(
        GuardDimension resource, int throttled, string told)
    {
        var time = new GuardTime(resource, Duration.FromSeconds(9), Duration.FromSeconds(throttled));

        var line = Assert.Single(Lines(Job(Took(10) with { Guarded = [time] }, Took(10))));

        Assert.StartsWith($"guard: workflow 'w' in dc-0 was {told}", line, StringComparison.Ordinal);
    }

    [Fact]
    public void Best_effort_names_what_it_left_out()
    {
        var job = Job(Took(10), Took(10));

        Assert.Equal(
            ["best effort: the job completed with 1 of 2 datacenters, and left out dc-1 (no result) (AD-44)"],
            Lines(job with { Slots = [job.Slots[0], job.Slots[1] with { Outcome = null }] }));
    }

    private static AttemptStats Took(int milliseconds) =>
        new(100, 0, 0, 0, LatencyHistogram.From([(milliseconds * 1000, 100)]), []);

    private static JobStatus Job(params AttemptStats[] datacenters) =>
        EndedJob.Of(TestJob.ReadValid(File), datacenters);

    private static IEnumerable<string> Lines(JobStatus job) =>
        DecisionNotes.Of(job).Select(note => note.ToLine());
}
