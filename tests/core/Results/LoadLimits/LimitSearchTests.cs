using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.LoadLimits;

namespace Hyperscale.Det.Tests.Core.Results.LoadLimits;

public sealed class LimitSearchTests
{
    private static readonly LimitConfig Usual = new(20_000, 1_000_000, Duration.FromSeconds(5));

    private static readonly Gen<LimitConfig> AnyConfig =
        from min in Gen.Long[1, 2000]
        from range in Gen.OneOf(Gen.Long[0, 10], Gen.Long[0, 600_000_000_000])
        select Usual with { LevelMin = min, LevelMax = min + range };

    private static readonly Gen<LoadVerdict> AnyAnswer = Gen.Int[0, 3].Select(n =>
        n < 2 ? LoadVerdict.Held : n == 2 ? LoadVerdict.Crossed : LoadVerdict.GeneratorLimit);

    [Fact]
    public void Any_limit_in_the_usual_range_is_found_within_five_percent_in_ten_steps() =>
        Gen.Select(Gen.OneOf(Gen.Long[1, 3000], Gen.Long[1, 100_000_000]), Gen.Double[0, 1]).Sample(
            (max, place) =>
            {
                var min = LimitConfig.UsualLevelMin(max);
                var limit = Math.Clamp((long)(min * Math.Pow((double)max / min, place)), min, max);

                var (jobs, end) = Search(Usual with { LevelMin = min, LevelMax = max }, Below(limit));

                Assert.InRange(end.Held!.Value * 100, limit * 95, limit * 100);
                // Small whole numbers of users have no exact middle.
                var most = limit < 200 ? 11 : 10;
                Assert.InRange(jobs.Count(job => job.Purpose != StepPurpose.Recovery), 2, most);
            },
            iter: 2000);

    [Fact]
    public void Load_rises_then_narrows_and_is_confirmed_with_a_check_after_each_crossed_step()
    {
        var (jobs, end) = Search(Usual, Below(230_000));

        Assert.Equal(
            "Rise 20, Rise 55.7, Rise 167, Rise 500, Recovery 55.7, Narrow 289, Recovery 55.7, Narrow 220, "
            + "Narrow 252, Recovery 55.7, Narrow 235, Recovery 55.7, Narrow 227, Confirm 227",
            string.Join(", ", jobs.Select(job =>
                FormattableString.Invariant($"{job.Purpose} {job.Level / 1000m:0.#}"))));
        Assert.Equal(new LimitEffect.Finish(LimitOutcome.TargetLimit, 227_000, 235_000), end);
    }

    [Fact]
    public void The_maximum_has_to_hold_twice()
    {
        var (jobs, end) = Search(Usual, _ => LoadVerdict.Held);

        Assert.Equal(2, jobs.Count(job => job.Level == Usual.LevelMax));
        Assert.Equal(new LimitEffect.Finish(LimitOutcome.MaximumHolds, Usual.LevelMax, null), end);
    }

    [Fact]
    public void A_target_that_fails_the_lowest_load_twice_gets_no_higher_one()
    {
        var (jobs, end) = Search(Usual, _ => LoadVerdict.Crossed);

        Assert.Equal([Usual.LevelMin, Usual.LevelMin], jobs.Select(job => job.Level));
        Assert.Equal(new LimitEffect.Finish(LimitOutcome.NothingHolds, null, Usual.LevelMin), end);
    }

    [Theory]
    [InlineData(100_000, 400_000, LimitOutcome.GeneratorLimit)]
    [InlineData(400_000, 100_000, LimitOutcome.TargetLimit)]
    public void The_lower_of_the_two_limits_is_the_outcome(long generators, long target, LimitOutcome outcome)
    {
        var (_, end) = Search(
            Usual, job => job.Level > generators ? LoadVerdict.GeneratorLimit : Below(target)(job));

        Assert.Equal(outcome, end.Outcome);
        Assert.InRange(end.Held!.Value, 95_000, 100_000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void One_bad_moment_at_a_low_load_is_not_the_limit(int number)
    {
        var (_, end) = Search(Usual, job => job.Number == number ? LoadVerdict.Crossed : Below(700_000)(job));

        Assert.InRange(end.Held!.Value, 665_000, 700_000);
    }

    [Fact]
    public void A_load_that_fails_its_confirmation_is_not_the_limit()
    {
        var (_, end) = Search(
            Usual,
            job => job is { Purpose: StepPurpose.Confirm, Level: 227_000 }
                ? LoadVerdict.Crossed
                : Below(230_000)(job));

        Assert.Equal(new LimitEffect.Finish(LimitOutcome.TargetLimit, 220_000, 227_000), end);
    }

    [Fact]
    public void Below_a_load_that_held_and_missed_one_new_step_is_enough()
    {
        var (jobs, end) = Search(
            Usual, job => job.Purpose == StepPurpose.Confirm ? LoadVerdict.Crossed : LoadVerdict.Held);

        Assert.Equal(Usual.LevelMax, Assert.Single(jobs, job => job.Purpose == StepPurpose.Confirm).Level);
        Assert.Equal(new LimitEffect.Finish(LimitOutcome.TargetLimit, jobs[^1].Level, Usual.LevelMax), end);
    }

    [Fact]
    public void A_target_that_stays_down_gets_longer_pauses_and_no_further_step()
    {
        var starts = new List<Instant>();

        var (_, end) = Search(Usual, job => job.Number < 3 ? LoadVerdict.Held : LoadVerdict.Crossed, starts);

        Assert.Equal(
            [5, 5, 5, 10, 20, 40, 80], starts.Zip(starts.Skip(1), (a, b) => (b - a).Milliseconds / 1000));
        Assert.Equal(new LimitEffect.Finish(LimitOutcome.NotRecovered, 55_700, 167_000), end);
    }

    [Fact]
    public void Steps_that_always_contradict_each_other_come_to_an_end()
    {
        var (jobs, end) = Search(
            Usual,
            job => job.Purpose is StepPurpose.Rise or StepPurpose.Recovery
                ? LoadVerdict.Held
                : LoadVerdict.Crossed);

        Assert.Equal(LimitOutcome.Unsteady, end.Outcome);
        Assert.Equal(LimitConfig.StepsMax, jobs.Count(job => job.Purpose != StepPurpose.Recovery));
    }

    [Theory]
    [InlineData(LoadVerdict.Failed, LimitOutcome.Failed)]
    [InlineData(LoadVerdict.Undecided, LimitOutcome.Undecided)]
    [InlineData(LoadVerdict.Cancelled, LimitOutcome.Cancelled)]
    public void A_job_without_a_result_ends_the_search(LoadVerdict verdict, LimitOutcome outcome)
    {
        var (_, end) = Search(Usual, job => job.Number == 1 ? LoadVerdict.Held : verdict);

        Assert.Equal(new LimitEffect.Finish(outcome, Usual.LevelMin, null), end);
    }

    [Fact]
    public void A_new_client_repeats_a_cancelled_job_and_waits_only_for_the_rest_of_the_pause()
    {
        var (search, outbox) = (new LimitSearch(Usual, Instant.Zero), new Outbox<LimitEffect>());
        search.Step(new LimitInput.Tick(), Instant.Zero, outbox);
        search.Step(
            new LimitInput.JobEnded(1, LoadVerdict.Cancelled, Duration.FromSeconds(3)), Instant.Zero, outbox);

        Assert.Equal(Instant.Zero + Duration.FromSeconds(2), search.NextDeadline);
        Assert.Equal(LimitVerdict.Early, search.Step(new LimitInput.Tick(), Instant.Zero, outbox));
        search.Step(new LimitInput.Tick(), search.NextDeadline, outbox);
        Assert.Equal(new LimitEffect.RunJob(2, Usual.LevelMin, StepPurpose.Rise), outbox[^1]);
    }

    [Fact]
    public void Any_answers_end_the_search_and_a_new_client_asks_for_the_same_jobs() =>
        Gen.Select(AnyConfig, AnyAnswer.Array[LimitConfig.StepsMax * 6]).Sample((config, answers) =>
        {
            var (jobs, end) = Search(config, job => answers[job.Number - 1]);
            var again = Search(config, job => answers[job.Number - 1], ago: Duration.FromMinutes(9));

            Assert.Equal(jobs, again.Jobs);
            Assert.Equal(end, again.End);
            if (end.Held is not { } held) return;
            var last = jobs.Last(job => job.Level == held && job.Purpose != StepPurpose.Recovery);
            Assert.Equal(LoadVerdict.Held, answers[last.Number - 1]);
        });

    [Fact]
    public void Invariants_hold_after_any_history()
    {
        var anyInput = Gen.Frequency<LimitInput>(
            (40, Gen.Const<LimitInput>(new LimitInput.Tick())),
            (1, Gen.Const<LimitInput>(new LimitInput.Interrupted())),
            (200, Gen.Select(Gen.Int[0, 8], Gen.Enum<LoadVerdict>(), Gen.Int[-5, 9], Ended)));
        Gen.Select(AnyConfig, Gen.Select(anyInput, Gen.Int[0, 3]).List[0, 300]).Sample((config, history) =>
        {
            var now = Instant.Zero;
            var (search, outbox) = (new LimitSearch(config, now), new Outbox<LimitEffect>());
            foreach (var (input, seconds) in history)
            {
                search.Step(input, now += Duration.FromSeconds(seconds), outbox);
                search.CheckInvariants();
            }

            Assert.DoesNotContain(outbox.Effects.SkipLast(1), effect => effect is LimitEffect.Finish);
            var jobs = outbox.Effects.OfType<LimitEffect.RunJob>().ToList();
            Assert.Equal(Enumerable.Range(1, jobs.Count), jobs.Select(job => job.Number));
        });

        static LimitInput Ended(int number, LoadVerdict verdict, int ago) =>
            new LimitInput.JobEnded(number, verdict, ago == 0 ? null : Duration.FromSeconds(ago));
    }

    private static Func<LimitEffect.RunJob, LoadVerdict> Below(long limit) =>
        job => job.Level <= limit ? LoadVerdict.Held : LoadVerdict.Crossed;

    private static (List<LimitEffect.RunJob> Jobs, LimitEffect.Finish End) Search(
        LimitConfig config,
        Func<LimitEffect.RunJob, LoadVerdict> target,
        List<Instant>? starts = null,
        Duration? ago = null)
    {
        var (search, outbox) = (new LimitSearch(config, Instant.Zero), new Outbox<LimitEffect>());
        while (search.NextDeadline is var now && now != Instant.Never)
        {
            starts?.Add(now);
            search.Step(new LimitInput.Tick(), now, outbox);
            var job = Assert.IsType<LimitEffect.RunJob>(outbox[^1]);
            Assert.InRange(job.Level, config.LevelMin, config.LevelMax);
            search.Step(new LimitInput.JobEnded(job.Number, target(job), ago), now, outbox);
            search.CheckInvariants();
        }

        return ([.. outbox.Effects.OfType<LimitEffect.RunJob>()], (LimitEffect.Finish)outbox[^1]);
    }
}
