using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class SharesTests
{
    [Theory]
    [InlineData(JobState.Running, false)]
    [InlineData(JobState.Cancelled, true)]
    public void An_ended_job_names_a_share_without_a_result(JobState state, bool isUnreported)
    {
        var job = TestJob.ReadValid("""
            { "name": "j", "datacenters": { "shares": { "east": 80, "west": 20 } }, "workflows": [
              { "name": "w", "kind": "http", "rate": 10, "duration": "9s", "http": { "url": "http://h" } } ] }
            """);
        SlotStatus[] slots =
        [
            new(0, "east", SlotPhase.Running, "", null, []),
            new(1, "west", SlotPhase.Reported, "", new(SlotState.Cancelled, "", []), []),
        ];
        var status = new JobStatus(default, job, state, "", 0, default, null, slots);

        const string note =
            "east did not report: its requests are not in the result. It had 80% of the total";
        Assert.Equal([isUnreported, false], ShareJson.In(status)!.Select(share => share.IsUnreported));
        Assert.Equal(isUnreported, JobReport.Of(status).Notes.Contains(note));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_datacenter_is_unreported_only_if_the_job_may_have_started(bool isUnheard)
    {
        var slot = new SlotStatus(0, "east", SlotPhase.Reported, "", null, []) { IsUnheard = isUnheard };
        var status = new JobStatus(default, Specs.Job(), JobState.Failed, "", 0, default, null, [slot]);

        Assert.Equal(isUnheard, status.IsUnreported(slot));
    }
}
