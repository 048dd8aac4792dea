using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

public sealed class LiveReportsTests
{
    private readonly ManualTime _time = new(DateTimeOffset.UnixEpoch);
    private readonly GateRemarks _remarks = new(testTarget: null);
    private readonly JobStatus _status = JobSamples.Status(JobState.Running, revision: 1);

    [Fact]
    public void Pages_share_the_report_of_one_state_for_a_moment()
    {
        var reports = new LiveReports(_time);
        var first = reports.Get(_status, _remarks);

        Assert.Same(first, reports.Get(_status, _remarks));
        Assert.NotSame(first, reports.Get(JobSamples.Status(JobState.Running, revision: 2), _remarks));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.NotSame(first, reports.Get(_status, _remarks));
    }

    [Fact]
    public void A_stranger_never_gets_the_report_of_the_owner()
    {
        var reports = new LiveReports(_time);

        Assert.NotSame(
            reports.Get(_status, _remarks), reports.Get(_status with { IsMasked = true }, _remarks));
    }
}
