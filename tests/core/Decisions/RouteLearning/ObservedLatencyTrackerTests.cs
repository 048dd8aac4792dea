using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class ObservedLatencyTrackerTests
{
    private static readonly DatacenterName East = DatacenterName.Of("east");

    private readonly ObservedLatencyTracker _tracker = new(
        AdaptiveRoutingConfig.Default with { MinSamples = 10, MaxStaleness = Duration.FromSeconds(300) });

    private long _sequence;

    [Fact]
    public void The_first_sample_sets_the_mean_and_later_ones_move_it()
    {
        Observe(100);
        Observe(200);

        var state = Assert.Single(_tracker.States).State;
        Assert.Equal((120.0, 1600.0, 2L), (state.EwmaMs, state.Variance, state.SampleCount));

        Observe(20);
        state = Assert.Single(_tracker.States).State;
        // d = -100: m = 120 - 20, var = 0.8 (1600 + 0.2 * 10000).
        Assert.Equal((100.0, 2880.0), (state.EwmaMs, state.Variance));
    }

    [Fact]
    public void One_late_job_among_prompt_ones_changes_nothing()
    {
        Observe(30);
        Assert.Equal(ObservationVerdict.Held, ObserveAs(++_sequence, 5000));
        Observe(30);
        Assert.Equal(ObservationVerdict.Held, _tracker.Penalize(Job(++_sequence), At(0)));
        Observe(30);

        Assert.Equal(30, Mean());
    }

    [Fact]
    public void Two_prompt_jobs_in_a_row_end_a_delay()
    {
        foreach (var ms in (int[])[4000, 4000, 0]) Observe(ms);
        Assert.Equal(3200, Mean());

        Observe(30);
        Assert.Equal(30, Mean());
    }

    [Fact]
    public void Jobs_that_were_under_way_together_prove_no_lasting_delay()
    {
        for (var job = 1; job <= 5; job++)
            _tracker.Observe(Job(job, sent: 0), Duration.FromSeconds(9), At(10));
        Assert.Empty(_tracker.States);

        _tracker.Observe(Job(6, sent: 10), Duration.FromSeconds(2), At(20));
        Assert.Equal((2000, 2), (Mean(), _tracker.SamplesIn(East)));
    }

    [Fact]
    public void A_late_job_is_forgotten_when_another_gate_has_counted_a_later_one()
    {
        ObserveAs(1, 5000);
        _tracker.Merge(new SharedDelay("east", Duration.FromMilliseconds(30), 1, Duration.Zero), At(0));

        Assert.Equal(ObservationVerdict.Held, ObserveAs(2, 5000));
    }

    [Fact]
    public void A_slow_reservation_counts_at_once_and_its_result_is_no_second_job()
    {
        _tracker.ObserveAtLeast(Job(1), Duration.FromSeconds(1), At(0));
        ObserveAs(1, 6000);
        Assert.Empty(_tracker.States);

        _tracker.ObserveAtLeast(Job(2), Duration.FromMilliseconds(900), At(0));
        ObserveAs(2, 1000);
        Assert.Equal((920, 2), (Mean(), _tracker.SamplesIn(East)));
    }

    [Fact]
    public void An_old_mean_counts_less_against_a_new_sample()
    {
        ObserveAs(1, 200);
        ObserveAs(2, 0, at: 150);

        Assert.Equal(80, Mean(), precision: 6);
    }

    [Theory]
    [InlineData(3, 100, 10, 100)]
    [InlineData(2, 900, 10, 900)]
    [InlineData(2, 100, 10, 500)]
    [InlineData(1, 900, 10, 500)]
    [InlineData(3, 100, 300, 500)]
    public void Another_gate_wins_with_more_samples_or_with_as_many_and_a_longer_delay(
        int samples, int ms, int age, double mean)
    {
        ObserveAs(1, 500);
        ObserveAs(2, 500);

        var told = new SharedDelay("east", Duration.FromMilliseconds(ms), samples, Duration.FromSeconds(age));
        _tracker.Merge(told, At(0));

        Assert.Equal(mean, Mean());
    }

    [Fact]
    public void What_comes_back_from_another_gate_does_not_become_younger()
    {
        ObserveAs(1, 200);
        var told = Assert.Single(_tracker.Share(At(100)));

        Assert.Equal(ObservationVerdict.Older, _tracker.Merge(told, At(200)));
        Assert.Empty(_tracker.Share(At(300)));
    }

    [Fact]
    public void A_job_that_was_dispatched_before_one_that_counted_does_not_count()
    {
        Assert.Equal(ObservationVerdict.Accepted, ObserveAs(5, 100));
        Assert.Equal(ObservationVerdict.Older, ObserveAs(4, 900, at: 10));
        Assert.Equal(ObservationVerdict.Older, _tracker.Penalize(Job(3), At(10)));

        var state = Assert.Single(_tracker.States).State;
        Assert.Equal((100.0, 1L, At(0)), (state.EwmaMs, state.SampleCount, state.LastUpdate));
    }

    [Fact]
    public void A_datacenter_that_does_not_answer_counts_as_the_cap_and_nothing_as_more()
    {
        _tracker.Penalize(Job(1), At(0));
        _tracker.Penalize(Job(2), At(0));
        Assert.Equal(60_000, Mean());

        _tracker.Observe(Job(3), Duration.FromMinutes(60), At(0));
        Assert.Equal(60_000, Mean());
    }

    [Fact]
    public void A_mean_is_a_penalty_until_it_is_near_what_jobs_measure()
    {
        var other = new ObservedLatencyTracker(AdaptiveRoutingConfig.Default);
        _tracker.Penalize(Job(1), At(0));
        _tracker.Penalize(Job(2), At(0));
        for (var job = 3; Mean() > 600; job++)
        {
            other.Merge(Assert.Single(_tracker.Share(At(0))), At(0));
            Assert.True(other.GetBlendedLatency(East, 1, At(0)).IsPenalized);
            ObserveAs(job, 300);
        }

        ObserveAs(1000, 10);
        Assert.False(_tracker.GetBlendedLatency(East, 1, At(0)).IsPenalized);
    }

    [Theory]
    [InlineData(1, 0, 0.1)]
    [InlineData(5, 0, 0.5)]
    [InlineData(10, 0, 1)]
    [InlineData(30, 0, 1)]
    [InlineData(10, 150, 0.5)]
    [InlineData(5, 75, 0.375)]
    [InlineData(10, 300, 0)]
    [InlineData(10, 9000, 0)]
    public void Confidence_grows_with_samples_and_falls_with_age(int samples, int age, double confidence)
    {
        for (var i = 0; i < samples; i++) Observe(100);

        Assert.Equal(confidence, _tracker.ConfidenceIn(East, At(age)), 1e-12);
        var blended = _tracker.GetBlendedLatency(East, 20, At(age));
        Assert.Equal((confidence * 100) + ((1 - confidence) * 20), blended.BlendedMs, 1e-9);
        Assert.Equal(confidence, blended.Confidence, 1e-12);
    }

    [Fact]
    public void The_blend_lies_between_prediction_and_observation() =>
        Gen.Select(Gen.Double[0, 60_000].List[0, 20], Gen.Double[1, 10_000], Gen.Int[0, 400])
            .Sample((samples, predicted, age) =>
            {
                var tracker = new ObservedLatencyTracker(AdaptiveRoutingConfig.Default);
                for (var i = 0; i < samples.Count; i++)
                {
                    tracker.Observe(
                        Job(i + 1), new Duration((long)(samples[i] * 1_000_000)),
                        At(0));
                }

                tracker.CheckInvariants();
                var blended = tracker.GetBlendedLatency(East, predicted, At(age));
                var observed = blended.Samples == 0 ? predicted : blended.ObservedMs;
                Assert.InRange(
                    blended.BlendedMs, Math.Min(observed, predicted), Math.Max(observed, predicted));
                if (!(blended.Confidence > 0)) Assert.Equal(predicted, blended.BlendedMs);
            });

    [Fact]
    public void Without_confidence_the_blend_is_the_prediction_exactly()
    {
        Assert.Equal(37.3, _tracker.GetBlendedLatency(East, 37.3, At(0)).BlendedMs);
        for (var i = 0; i < 20; i++) Observe(1234);
        Assert.Equal(37.3, _tracker.GetBlendedLatency(East, 37.3, At(300)).BlendedMs);

        var off = new ObservedLatencyTracker(AdaptiveRoutingConfig.Default with { IsEnabled = false });
        for (var i = 1; i < 20; i++)
            off.Observe(Job(i), Duration.FromSeconds(1), At(0));
        Assert.Equal(37.3, off.GetBlendedLatency(East, 37.3, At(0)).BlendedMs);
    }

    [Fact]
    public void After_a_step_the_blend_is_within_a_tenth_of_it_in_eleven_samples() =>
        Gen.Select(Gen.Int[1, 30_000], Gen.Int[1, 30_000]).Sample((before, after) =>
        {
            var tracker = new ObservedLatencyTracker(AdaptiveRoutingConfig.Default);
            for (var i = 1; i <= 200; i++)
                tracker.Observe(Job(i), Duration.FromMilliseconds(before), At(0));
            for (var i = 201; i <= 211; i++)
                tracker.Observe(Job(i), Duration.FromMilliseconds(after), At(0));

            var blended = tracker.GetBlendedLatency(East, 50, At(0)).BlendedMs;
            Assert.InRange(Math.Abs(blended - after), 0, (Math.Abs(after - before) / 10.0) + 1e-6);
        });

    [Fact]
    public void Of_too_many_datacenters_the_one_updated_least_lately_is_dropped()
    {
        for (var i = 0; i < ObservedLatencyTracker.DatacentersMax; i++)
            _tracker.Observe(
                Job(++_sequence) with { Datacenter = DatacenterName.Of($"dc{i}") }, default, At(0));
        _tracker.Observe(Job(++_sequence) with { Datacenter = DatacenterName.Of("dc0") }, default, At(0));
        _tracker.Observe(Job(++_sequence) with { Datacenter = DatacenterName.Of("new") }, default, At(0));

        Assert.Equal(ObservedLatencyTracker.DatacentersMax, _tracker.States.Count());
        Assert.True(_tracker.ConfidenceIn(DatacenterName.Of("dc0"), At(0)) > 0);
        Assert.True(_tracker.ConfidenceIn(DatacenterName.Of("new"), At(0)) > 0);
        Assert.Equal(0, _tracker.ConfidenceIn(DatacenterName.Of("dc1"), At(0)));
        _tracker.CheckInvariants();
    }

    private static RecordedDispatch Job(long sequence, int sent = 0) => new(East, sequence, At(sent), null);

    private double Mean() => Assert.Single(_tracker.States).State.EwmaMs;

    private void Observe(int milliseconds) => ObserveAs(++_sequence, milliseconds);

    private ObservationVerdict ObserveAs(long sequence, int milliseconds, int at = 0) => _tracker.Observe(
        Job(sequence), Duration.FromMilliseconds(milliseconds), At(at));
}
