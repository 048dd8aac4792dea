using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class MissingLoadNewsTests
{
    [Theory]
    [InlineData(MissingCause.Late, 0, 0, 10, false)]
    [InlineData(MissingCause.Late, 0, 0, 11, true)]
    [InlineData(MissingCause.FailedRuns, 0, 0, 11, true)]
    [InlineData(MissingCause.Unfinished, 0, 0, 50, false)]
    [InlineData(MissingCause.Unfinished, 0, 0, 51, true)]
    [InlineData(MissingCause.Late, 1, 0, 50, false)]
    [InlineData(MissingCause.Late, 0, 1, 50, false)]
    [InlineData(MissingCause.Late, 1, 1, 51, true)]
    public void A_tolerated_lack_is_told_above_one_percent_or_above_five_if_it_is_usual(
        MissingCause cause, long errors, long dropped, int perMille, bool isTold)
    {
        var missing = new MissingLoadJson("w", perMille / 1000m, cause, "", IsTolerated: true);

        Assert.Equal(isTold, IsTold(missing, JobConclusion.Passed, errors, dropped));
    }

    [Fact]
    public void The_smallest_lack_is_told_if_the_job_does_not_tolerate_it()
    {
        var missing = new MissingLoadJson("w", 0.001m, MissingCause.Late, "", IsTolerated: false);

        Assert.True(IsTold(missing, JobConclusion.ThresholdCrossed, errors: 1, dropped: 0));
    }

    [Theory]
    [InlineData(false, JobConclusion.Inconclusive, true)]
    [InlineData(false, JobConclusion.ThresholdCrossed, false)]
    [InlineData(true, JobConclusion.Inconclusive, false)]
    public void Load_that_errors_have_cost_is_told_only_if_it_decides(
        bool isTolerated, JobConclusion conclusion, bool isTold)
    {
        var missing = new MissingLoadJson("w", 0.5m, MissingCause.FailedRuns, "", isTolerated);

        Assert.Equal(isTold, IsTold(missing, conclusion, errors: 1, dropped: 0));
    }

    private static bool IsTold(MissingLoadJson missing, JobConclusion conclusion, long errors, long dropped)
    {
        var empty = ReportJson.Of(EndedJob.Of(Specs.Job(), AttemptStats.None));
        var report = empty with
        {
            Conclusion = conclusion,
            MissingLoad = [missing],
            Totals = empty.Totals with { Errors = errors, Dropped = dropped },
        };
        return MissingLoadNews.List(report).Contains(missing);
    }
}
