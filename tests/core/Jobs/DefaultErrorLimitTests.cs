using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Tests.Core.Jobs;

public sealed class DefaultErrorLimitTests
{
    [Theory]
    [InlineData(null, true)]
    [InlineData("['p95Ms < 200']", true)]
    [InlineData("[{ 'condition': 'errorRate < 0.2', 'workflow': 'pay' }]", true)]
    [InlineData("[{ 'condition': 'errorRate < 0.2', 'step': 'order' }]", true)]
    [InlineData("['errorRate < 0.2']", false)]
    public void Only_a_threshold_on_all_errors_replaces_it(string? thresholds, bool applies) => Assert.Equal(
        applies, DefaultErrorLimit.AppliesTo(TestJob.ReadValid(TestJob.With("$.thresholds", thresholds))));

    [Fact]
    public void A_job_without_requests_needs_none()
    {
        var job = TestJob.ReadValid(TestJob.With("$.thresholds", null));

        Assert.False(DefaultErrorLimit.AppliesTo(job with { Workflows = [job.Workflows[^1]] }));
    }
}
