using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Views;

public sealed class ConclusionViewTests
{
    private const string Green = "\u001b[38;5;2m";

    [Theory]
    [InlineData(0, 0, "-")]
    [InlineData(0, 10, "0%")]
    [InlineData(1, 1_000_000, "<0.1%")]
    [InlineData(999_999, 1_000_000, "99.9999%")]
    [InlineData(399, 20_000, "1.995%")]
    [InlineData(10, 10, "100%")]
    public void A_share_of_errors_is_never_rounded_to_none_or_all(long errors, long requests, string text) =>
        Assert.Equal(text, ConclusionText.ErrorShare(errors, requests));

    [Theory]
    [InlineData(JobConclusion.Passed, 0, "passed", true)]
    [InlineData(JobConclusion.Passed, 99, "passed with errors", false)]
    [InlineData(JobConclusion.ThresholdCrossed, 100, "threshold crossed", false)]
    [InlineData(null, 0, "completed", false)]
    public void Only_a_job_that_passed_without_errors_is_green_in_a_list(
        JobConclusion? conclusion, long errors, string words, bool isGreen)
    {
        using var output = new StringWriter();
        var job = new JobSummary(new JobId(1, 2), "j", JobState.Completed, "", default)
        {
            Ending = conclusion is { } known ? new JobEnding(known, 100, errors) : null,
        };
        JobsCommand.Show(JobJson.List([job], []), JobPictures.Terminal(output, hasColors: true));

        Assert.Contains(words, output.ToString(), StringComparison.Ordinal);
        Assert.Equal(isGreen, output.ToString().Contains(Green, StringComparison.Ordinal));
    }
}
