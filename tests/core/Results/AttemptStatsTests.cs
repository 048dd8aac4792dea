using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class AttemptStatsTests
{
    // Few enough names that runs share them, and more than the bound all the same.
    private static readonly Gen<AttemptStats> Stats =
        from stats in JobGens.AttemptStats
        from kinds in Gen.Select(Gen.Int[0, 60], Gen.Long[1, 1000]).List[0, 2 * JobLimits.ErrorKindsMax]
        from hasOther in Gen.Bool
        from requests in Gen.Long[0, 1000].Array[3]
        let named = kinds.DistinctBy(kind => kind.Item1)
            .Select(kind => new ErrorCount($"kind {kind.Item1:d2}", kind.Item2))
        select stats with
        {
            ErrorKinds = [.. named.Concat(hasOther ? [new ErrorCount("other", 7)] : [])
                .OrderBy(kind => kind.Kind, StringComparer.Ordinal)],
            Steps = [.. requests.Select((count, i) => new StepStats(
                $"step {i}", count, 0, 0, LatencyHistogram.Empty, LatencyHistogram.Empty))],
            Checks = [.. requests.Select((count, i) => new CheckCount("step 0", $"check {i}", count, i))],
        };

    [Fact]
    public void A_sum_depends_on_no_order() =>
        Gen.Select(Stats, Stats, Stats).Sample((a, b, c) =>
        {
            Assert.Equal(Content.Of(AttemptStats.Sum([a, b])), Content.Of(AttemptStats.Sum([b, a])));
            var (left, right) = (AttemptStats.Sum([a, b]), AttemptStats.Sum([b, c]));
            Assert.Equal(Content.Of(AttemptStats.Sum([left, c])), Content.Of(AttemptStats.Sum([a, right])));
            Assert.Equal(Content.Of(AttemptStats.Sum([left, c])), Content.Of(AttemptStats.Sum([c, a, b])));
        });

    [Fact]
    public void Adding_nothing_changes_nothing() =>
        JobGens.AttemptStats.Sample(stats =>
            Assert.Equal(Content.Of(stats), Content.Of(AttemptStats.Sum([AttemptStats.None, stats]))));

    [Fact]
    public void Every_count_of_a_sum_is_the_sum_of_its_parts() =>
        Gen.Select(Stats, Stats).Sample((a, b) =>
        {
            var sum = AttemptStats.Sum([a, b]);

            Assert.Equal(a.Requests + b.Requests, sum.Requests);
            Assert.Equal(a.Errors + b.Errors, sum.Errors);
            Assert.Equal(a.Dropped + b.Dropped, sum.Dropped);
            Assert.Equal(a.BytesReceived + b.BytesReceived, sum.BytesReceived);
            Assert.Equal(a.Timed + b.Timed, sum.Timed);
            Assert.Equal(
                a.ErrorKinds.Concat(b.ErrorKinds).Sum(kind => kind.Count),
                sum.ErrorKinds.Sum(kind => kind.Count));
        });

    [Fact]
    public void Steps_and_checks_add_up_by_name_and_keep_their_order()
    {
        var sum = AttemptStats.Sum(
        [
            WithSteps(("login", 1, 10), ("buy", 2, 20)),
            WithSteps(("login", 3, 30), ("buy", 4, 40), ("pay", 5, 50)),
        ]);

        Assert.Equal(
            [("login", 4, 30), ("buy", 6, 40), ("pay", 5, 50)],
            sum.Steps.Select(step => (step.Name, step.Requests, step.Latency.Max.Nanoseconds / 1_000_000)));
        Assert.Equal([new("login", "ok", 4, 0), new("buy", "ok", 6, 0), new("pay", "ok", 5, 0)], sum.Checks);
    }

    [Fact]
    public void Steps_beyond_the_bound_are_one()
    {
        var names = Enumerable.Range(0, JobLimits.StepsMax + 5).Select(i => ($"step {i}", 1L, 1L)).ToArray();
        var steps = AttemptStats.Sum([WithSteps(names[..40]), WithSteps(names[40..])]).Steps;

        Assert.Equal(JobLimits.StepsMax, steps.Count);
        Assert.Equal(("other", 6), (steps[^1].Name, steps[^1].Requests));
    }

    [Fact]
    public void Kinds_of_errors_stay_bounded_and_sorted() =>
        Gen.Select(Stats, Stats).Sample((a, b) =>
        {
            var kinds = AttemptStats.Sum([a, b]).ErrorKinds.Select(kind => kind.Kind).ToList();

            Assert.True(kinds.Count <= JobLimits.ErrorKindsMax);
            Assert.Equal(kinds.Distinct().Order(StringComparer.Ordinal), kinds);
        });

    [Fact]
    public void Kinds_beyond_the_bound_are_one()
    {
        var kinds = Enumerable.Range(0, 40).Select(i => new ErrorCount($"kind {i:d2}", 1)).ToList();
        var summed = AttemptStats.Sum([AttemptStats.None with { ErrorKinds = kinds }]).ErrorKinds;

        Assert.Equal([.. kinds.Take(31), new ErrorCount("other", 9)], summed);
    }

    [Fact]
    public void Bytes_and_kinds_stop_at_the_largest_number()
    {
        var most = AttemptStats.None with
        {
            BytesReceived = long.MaxValue,
            ErrorKinds = [new("a", long.MaxValue)],
        };
        var sum = AttemptStats.Sum([most, most]);

        Assert.Equal(long.MaxValue, sum.BytesReceived);
        Assert.Equal([new ErrorCount("a", long.MaxValue)], sum.ErrorKinds);
    }

    [Fact]
    public void An_open_model_plans_one_request_for_each_arrival_that_is_due_within_its_duration() =>
        Gen.Select(Gen.Long[1, 5_000], Gen.Long[1, 3_000_000]).Sample((milliseconds, thousandths) =>
        {
            // Arrival i is due at i / rate seconds: before the end exactly when i < rate * seconds.
            var due = 0L;
            while (due * 1_000_000 < thousandths * milliseconds) due++;

            Assert.Equal(due, Open(thousandths, Duration.FromMilliseconds(milliseconds)).PlannedRequests);
        });

    [Fact]
    public void A_closed_model_plans_no_number_of_requests()
    {
        var open = Open(5_000, Duration.FromSeconds(1));

        Assert.Null((open with { Rate = null, Vus = 5 }).PlannedRequests);
        Assert.Equal(0, (open with { Duration = Duration.Zero }).PlannedRequests);
    }

    [Fact]
    public void A_warm_up_is_not_planned()
    {
        var open = Open(5_000, Duration.FromSeconds(10)) with { WarmUp = Duration.FromSeconds(4) };

        Assert.Equal(30, open.PlannedRequests);
        Assert.Equal(15, (open with { Part = new WorkflowPart(1, 2) }).PlannedRequests);
    }

    [Fact]
    public void Users_and_each_kind_of_iterations_add_up()
    {
        var iterations = new IterationStats(1, 2, 4, 8, 16, 32) { Overdue = 5, Disconnected = 7 };
        var one = AttemptStats.None with { Users = 3, Iterations = iterations };

        var sum = AttemptStats.Sum([one, one, AttemptStats.None]);

        Assert.Equal((6, 126, 10, 14),
            (sum.Users, sum.Iterations!.Begun, sum.Iterations.Overdue, sum.Iterations.Disconnected));
    }

    [Fact]
    public void A_step_keeps_its_phases_only_for_a_threshold_on_one_of_them()
    {
        var steps = WithSteps(("a", 1, 1), ("b", 1, 1)).Steps
            .Select(step => step with { Traffic = new(1, 1, 1, [], []) });
        var stats = AttemptStats.None with { Steps = [.. steps] };
        var limit = new Threshold(ThresholdMetric.P95Ms, ThresholdOperator.Below, 1, "");

        var kept = stats.WithoutStepTraffic(
            [limit with { Step = "a", Phase = Phase.Run }, limit with { Step = "b" }]);

        Assert.Equal([true, false], kept.Steps.Select(step => step.Traffic is not null));
    }

    [Fact]
    public void The_sum_of_further_checks_has_one_row_also_where_the_list_ends_with_it()
    {
        List<CheckCount> full =
        [
            .. Enumerable.Range(0, JobLimits.ChecksMax - 1).Select(i => new CheckCount("s", $"{i}", 1, 0)),
            new("other", "other", 1, 0),
        ];

        var sum = CheckCount.Merge([.. full, new("s", "x", 1, 0), new("s", "y", 1, 0)], []);

        Assert.Equal((JobLimits.ChecksMax, 3), (sum.Count, sum[^1].Passed));
    }

    [Fact]
    public void Checks_keep_the_order_in_which_they_came() => Assert.Equal(
        ["b", "a"], AttemptStats.Sum([WithSteps(("b", 1, 1)), WithSteps(("a", 1, 1))]).Checks.Select(
            one => one.Step));

    [Fact]
    public void A_sum_of_a_metric_that_has_reached_its_limit_stays_there()
    {
        ScriptMetric[] full = [new("m", ScriptMetric.SumMax, Histogram(1))], less =
            [new("m", -5, Histogram(1))];

        Assert.True(ScriptMetric.Merge(full, less)[0].IsSumClamped);
        Assert.True(ScriptMetric.Merge(less, full)[0].IsSumClamped);
    }

    [Fact]
    public void A_sum_works_without_requests_if_any_part_does() => Assert.True(
        AttemptStats.Sum([AttemptStats.None with { WorksWithoutRequests = true }, AttemptStats.None])
            .WorksWithoutRequests);

    private static AttemptStats WithSteps(params (string Name, long Requests, long Ms)[] steps) =>
        AttemptStats.None with
        {
            Steps =
            [
                .. steps.Select(step => new StepStats(
                    step.Name, step.Requests, 0, 0, Histogram(step.Ms * 1000), LatencyHistogram.Empty)),
            ],
            Checks = [.. steps.Select(step => new CheckCount(step.Name, "ok", step.Requests, 0))],
        };

    private static LatencyHistogram Histogram(long microseconds) =>
        LatencyHistogram.From([(microseconds, 1)]);

    private static WorkflowSpec Open(long thousandths, Duration duration) => new(
        "w", WorkflowKind.Http, 1, duration, Duration.Zero, null, new(thousandths), [], null, null, null);
}
