using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Decisions.SloHealth.PartGrade;
using static Hyperscale.Det.Tests.Core.Decisions.SloHealth.SloBench;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class PartComparisonsTests
{
    private readonly SloBench _gate = new();

    [Fact]
    public void One_job_that_is_bad_here_and_good_elsewhere_is_a_finding_for_its_work_alone()
    {
        _gate.Prove(at: 1);

        Assert.Equal(30, _gate.FindHold(at: 1));
        Assert.Null(_gate.FindHold(at: 1, work: 2));
        Assert.Equal([new SloEffect.Evacuate("east"), new SloEffect.Tell("east", Shop, true)], _gate.Effects);
    }

    [Fact]
    public void A_good_part_between_two_bad_ones_is_a_finding()
    {
        _gate.End(1, "east", Failing).End(2, "west", Good);
        Assert.Null(_gate.FindHold(at: 2));

        _gate.End(3, "east", Failing, work: 2);

        Assert.NotNull(_gate.FindHold(at: 3));
        Assert.Null(_gate.FindHold(at: 3, work: 2));
    }

    [Theory]
    [InlineData(Slow)]
    [InlineData(Failing)]
    public void A_good_part_proves_nothing_once_its_datacenter_has_the_same_fault(PartGrade fault)
    {
        _gate.End(1, "east", fault).End(2, "west", MetSlo).End(3, "west", fault).End(4, "east", fault);

        Assert.False(_gate.Slo.HasFindings);
    }

    [Fact]
    public void A_slow_part_proves_nothing_against_a_failing_one()
    {
        var failing = _gate.Part("east", Failing);
        var slow = _gate.Part("west", Slow) with { Job = failing.Job };

        _gate.Step(new SloInput.Ended(failing), at: 1);
        _gate.Step(new SloInput.Ended(slow), at: 1);

        Assert.False(_gate.Slo.HasFindings);
    }

    [Theory]
    [InlineData(2, "east", Shop, false)]
    [InlineData(1, "east", Shop, true)]
    [InlineData(2, "west", Shop, true)]
    [InlineData(2, "east", Mail, true)]
    public void A_failing_part_proves_nothing_beside_a_good_one_on_its_target(
        int minute, string datacenter, string target, bool isFinding)
    {
        _gate.End(minute, datacenter, Good, work: 2, target).Prove(at: 2);

        Assert.Equal(isFinding, _gate.Slo.HasFindings);
    }

    [Fact]
    public void A_red_build_that_is_mended_blames_nobody()
    {
        _gate.End(1, "west", Good).End(2, "east", Failing).End(3, "east", Failing).End(4, "west", Good);

        Assert.Null(_gate.FindHold(at: 4));
    }

    [Fact]
    public void Different_works_are_never_compared()
    {
        _gate.End(1, "east", Failing).End(2, "west", Good, work: 2).End(3, "east", Failing);

        Assert.False(_gate.Slo.HasFindings);
    }

    [Theory]
    [InlineData(Shop, false)]
    [InlineData(Mail, true)]
    public void A_good_part_on_the_same_target_ends_the_streak(string target, bool isFinding)
    {
        _gate.End(1, "east", Failing).End(2, "west", Good);

        _gate.End(3, "east", Good, work: 2, target).End(4, "east", Failing);

        Assert.Equal(isFinding, _gate.Slo.HasFindings);
    }

    [Theory]
    [InlineData(180, true)]
    [InlineData(181, false)]
    public void Bad_parts_that_are_hours_apart_make_no_streak(int minute, bool isFinding) => Assert.Equal(
        isFinding,
        _gate.End(1, "east", Failing).End(2, "west", Good).End(minute, "east", Failing).Slo.HasFindings);

    [Theory]
    [InlineData(Good, true)]
    [InlineData(Failing, false)]
    public void Three_bad_parts_in_a_row_are_a_finding_if_the_last_part_elsewhere_was_good(
        PartGrade last, bool isFinding)
    {
        _gate.End(1, "west", Good).End(2, "west", last).End(3, "east", Failing).End(4, "east", Failing);
        Assert.False(_gate.Slo.HasFindings);

        Assert.Equal(isFinding, _gate.End(5, "east", Failing).Slo.HasFindings);
    }

    [Theory]
    [InlineData(Slow, 1, true)]
    [InlineData(Slow, 2, false)]
    [InlineData(Failing, 1, false)]
    public void Two_jobs_that_begin_together_prove_only_slowness(
        PartGrade grade, int other, bool isFinding) =>
        Assert.Equal(isFinding, _gate.End(1, "east", grade).End(other, "west", MetSlo).Slo.HasFindings);

    [Theory]
    [InlineData(30_000, true)]
    [InlineData(30_001, false)]
    public void A_target_that_is_nearly_as_flaky_elsewhere_blames_nobody(int failedMillionths, bool isFinding)
    {
        var bad = _gate.Part("east", Failing);
        var good = _gate.Part("west", Good) with { Job = bad.Job, FailedMillionths = failedMillionths };

        _gate.Step(new SloInput.Ended(good), at: 1);
        _gate.Step(new SloInput.Ended(bad), at: 1);

        Assert.Equal(isFinding, _gate.Slo.HasFindings);
    }

    [Theory]
    [InlineData(Failing, false, true)]
    [InlineData(Slow, true, true)]
    [InlineData(Slow, false, false)]
    public void Findings_for_two_works_apply_to_all_jobs_on_the_target_and_slowness_only_with_an_slo(
        PartGrade grade, bool hasSlo, bool applies)
    {
        _gate.Prove(at: 1, grade).Prove(at: 2, grade, work: 2);

        Assert.Equal(applies, _gate.FindHold(at: 2, work: 3, hasSlo) is not null);
        Assert.Null(_gate.FindHold(at: 2, work: 3, hasSlo, Mail));
    }

    [Fact]
    public void Any_good_part_ends_the_finding_for_all_and_only_its_own_ends_that_of_a_work()
    {
        _gate.Prove(at: 1).Prove(at: 2, work: 2).End(3, "east", Good, work: 3);
        Assert.Null(_gate.FindHold(at: 3, work: 4));
        Assert.NotNull(_gate.FindHold(at: 3));

        _gate.End(4, "east", Good).End(5, "east", Good, work: 2);

        Assert.False(_gate.Slo.HasFindings);
        Assert.Equal(new SloEffect.Tell("east", Shop, IsBlamed: false), _gate.Effects[^1]);
    }

    [Theory]
    [InlineData(Good, true)]
    [InlineData(MetSlo, false)]
    public void Only_a_part_that_meets_its_slo_ends_a_finding_on_latency(PartGrade grade, bool stays) =>
        Assert.Equal(stays, _gate.Prove(at: 1, Slow).End(2, "east", grade).Slo.HasFindings);

    [Fact]
    public void One_job_tries_after_half_an_hour_and_each_bad_trial_doubles_that_up_to_four_hours()
    {
        _gate.Prove(at: 0);
        var (now, holds) = (0, new List<long?>());
        for (var trial = 0; trial < 5; trial++)
        {
            holds.Add(_gate.FindHold(now));
            now += (int)holds[^1]!;
            Assert.Equal(SloVerdict.Accepted, _gate.Choose(now - 1));
            Assert.Equal(SloVerdict.Trial, _gate.Choose(now));
            Assert.Equal(SloVerdict.Accepted, _gate.Choose(now));
            _gate.End(++now, "east", Failing);
        }

        Assert.Equal([30, 60, 120, 240, 240], holds);
    }

    [Fact]
    public void A_bad_part_that_is_no_trial_renews_a_finding_and_doubles_nothing() =>
        Assert.Equal(30, _gate.Prove(at: 0).End(10, "east", Failing).FindHold(at: 10));

    [Fact]
    public void A_good_trial_of_another_work_lets_the_blamed_works_try_too()
    {
        _gate.Prove(at: 0).Prove(at: 0, work: 2).Choose(at: 30, work: 3);
        Assert.Equal(30, _gate.FindHold(at: 30));

        Assert.Equal(0, _gate.End(31, "east", Good, work: 3).FindHold(at: 31));
    }

    [Fact]
    public void A_new_gate_learns_a_finding_that_is_older_than_all_parts_with_its_trials()
    {
        var other = new SloBench();
        _gate.Prove(at: 0).Choose(at: 200);
        _gate.End(201, "east", Failing).Choose(at: 400);

        _gate.Tell(other, at: 410);

        Assert.Equal(50, other.FindHold(at: 410));
    }

    [Fact]
    public void A_gate_that_has_missed_a_good_part_does_not_bring_the_finding_back()
    {
        var other = new SloBench();
        _gate.Prove(at: 0).Tell(other, at: 0);
        _gate.End(5, "east", Good);

        other.Tell(_gate, at: 6);

        Assert.False(_gate.Slo.HasFindings);
        Assert.Equal(2, _gate.Effects.Count(effect => effect is SloEffect.Tell));
    }

    [Theory]
    [InlineData(479, true)]
    [InlineData(480, false)]
    public void The_finding_of_a_work_that_never_comes_again_is_forgotten(int minute, bool stays)
    {
        _gate.Prove(at: 0).Hear(minute);

        Assert.Equal(stays, _gate.Slo.HasFindings);
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(31, false)]
    public void A_bad_part_counts_against_its_datacenter_for_half_an_hour(int minute, bool counts) =>
        Assert.Equal(
            counts, _gate.End(1, "east", Slow).Slo.FindRecentFault("east", 1, At(minute)) is not null);

    [Theory]
    [InlineData(Mail, SloRule.P95Degraded)]
    [InlineData(Shop, SloRule.None)]
    public void Only_a_datacenter_that_is_slow_for_two_targets_loses_health(string second, SloRule broken)
    {
        _gate.Prove(at: 0, Slow).Prove(at: 0, Slow, work: 2, second).Hear(at: 0);
        _gate.Hear(at: 3);

        Assert.Equal(broken, _gate.Slo.HealthOf("east", At(3)).Broken);
    }

    [Fact]
    public void A_finding_names_its_works_and_its_trial()
    {
        _gate.Prove(at: 0).Prove(at: 1, work: 2).Hear(at: 11);

        Assert.Equal(
            "http://shop:80 fails more often in east than elsewhere, for work-1 (GET /pay), "
            + "work-2 (GET /pay), and so for all jobs; a job tries it in 20 min",
            Assert.Single(_gate.Slo.ViewOf("east", At(11))!.Findings).Describe("in east"));
    }

    [Fact]
    public void Works_and_findings_are_bounded()
    {
        for (var work = 1; work <= SloLimits.WorksMax + 1; work++) _gate.Prove(at: 1, work: work);

        Assert.Equal(SloLimits.FindingsMax, _gate.Slo.ShareFindings(At(1)).Count);
        Assert.Equal(SloLimits.SharedPartsMax, _gate.Slo.ShareParts(At(1)).Count);
    }

    [Fact]
    public void A_part_that_is_told_again_is_no_news()
    {
        var part = new SloInput.Ended(_gate.Part("east", Failing));
        _gate.Step(part, at: 1);

        Assert.Equal(
            SloVerdict.Duplicate, _gate.Step(part with { Part = part.Part with { Age = Minute } }, 2));
    }

    private static Duration Minute => Duration.FromMinutes(1);
}
