using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Load;
using Hyperscale.Det.Tests.Core.Nodes;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class AttemptOutcomeTests
{
    private static readonly AttemptOutcome Lost =
        new(AttemptState.Lost, "", null, AttemptStats.None, default);

    private static readonly AttemptStats Ran = Dispatch.Stats with { Ran = Duration.FromSeconds(1) };

    private static readonly WorkflowSpec Unique = ScriptedHost.Read(
        """ "rate": 10, "duration": "10s", "steps": [{ "url": "http://h/${n}" }] """,
        """ "variables": { "n": { "counter": 1 } }, """).Workflows[0];

    [Theory]
    [InlineData("a", "a")]
    [InlineData("b", EarlierAttempt.SeveralWorkers)]
    public void The_two_oldest_of_too_many_attempts_become_one(string second, string worker)
    {
        IReadOnlyList<EarlierAttempt> list = [];
        for (var attempt = 1; attempt <= EarlierAttempt.CountMax + 1; attempt++)
            list = EarlierAttempt.Append(list, new(attempt, attempt == 1 ? "a" : second, default, "", Ran));

        Assert.Equal(
            (EarlierAttempt.CountMax, worker, 20), (list.Count, list[0].Worker, list[0].Stats.Requests));
    }

    [Fact]
    public void After_attempts_of_an_older_release_each_may_have_used_all_its_values()
    {
        var one = ResumePoint.AfterUnknown(Unique, attempts: 1).FirstRun;

        Assert.InRange(one, 100, 110);
        Assert.Equal(3 * one, ResumePoint.AfterUnknown(Unique, attempts: 3).FirstRun);
    }

    [Fact]
    public void The_values_between_the_last_report_and_the_next_attempt_are_skipped()
    {
        var stats = AttemptStats.None with { Runs = 20, Ran = Duration.FromSeconds(2) };

        var next = ResumePoint.Start.After(Unique, Lost with { Stats = stats }, Duration.FromSeconds(5))!;

        Assert.InRange(next.FirstRun, 50, 60);
        Assert.Equal(next.FirstRun - 20, next.Skipped);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    public void Unique_rows_are_retried_only_if_none_was_used_or_the_next_is_known(
        bool isUntouched, bool hasNext, bool isRetried)
    {
        var rows =
            Unique with { Scenario = Unique.Scenario! with { Data = [new("d", "d.csv", RowPick.Unique)] } };

        var outcome = Lost with { IsUntouched = isUntouched, Next = hasNext ? ResumePoint.Start : null };

        Assert.Equal(isRetried, outcome.MayBeRetried(rows));
    }
}
