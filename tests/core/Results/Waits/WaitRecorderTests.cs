using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Tests.Core.Results.Waits;

public sealed class WaitRecorderTests
{
    private const int From = 10;
    private const int To = 20;
    private const int StallMin = 2;

    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly WaitRecorder _recorder = new([new LoadSpan(Second * From, Second * To, PeakLevel: 7)]);

    [Fact]
    public void Only_the_long_part_of_a_wait_within_the_counted_time_has_stalled() =>
        Gen.Select(Gen.Int[0, 24], Gen.Int[0, 12], Gen.Int[1, 3]).Array[1, 6].Sample(waits =>
        {
            var recorder = new WaitRecorder([new LoadSpan(Second * From, Second * To)]);
            foreach (var (from, length, users) in waits)
                recorder.Record("a", null, Second * from, Second * (from + length), users);
            var stalled = waits.Select(wait => (Users: wait.Item3, Seconds: Enumerable.Range(From, To - From)
                .Count(second => second >= wait.Item1 + StallMin && second < wait.Item1 + wait.Item2)))
                .ToList();

            var stats = recorder.ToStats();

            Assert.Equal(
                stalled.Sum(one => one.Users * one.Seconds),
                stats.Sum(one => one.SumBeyond(WaitStats.StallMin)) / 1000.0, tolerance: 0.5);
            Assert.Equal(
                stalled.Where(one => one.Seconds > 0).Sum(one => one.Users),
                stats.Sum(one => one.AgesAtEnd.Count));
        },
        iter: 300);

    [Fact]
    public void Too_many_kinds_keep_the_waits_of_the_whole_load_and_lose_those_of_peaks()
    {
        var steps = Enumerable.Range(0, WaitStats.CountMax).Select(
            step => new WaitStats($"{step}", null) { AgesAtEnd = LatencyHistogram.From([(1, 1)]) }).ToList();

        var sum = Assert.Single(WaitStats.Merge(steps, [steps[0] with { PeakLevel = 9 }]));

        Assert.Equal(("", 0, WaitStats.CountMax), (sum.Step, sum.PeakLevel, sum.AgesAtEnd.Count));
    }

    [Theory]
    [InlineData(From - StallMin, 0)]
    [InlineData(From - StallMin - 1, 1)]
    public void A_wait_has_an_age_at_the_start_only_if_it_was_long_by_then(int from, long count)
    {
        _recorder.Record("a", null, Second * from, Second * To);

        Assert.Equal(count, Assert.Single(_recorder.ToStats()).AgesAtStart.Count);
    }

    [Fact]
    public void Waits_are_added_up_by_step_phase_and_peak_in_one_order()
    {
        _recorder.Record("b", Phase.Run, Second * From, Second * To);
        _recorder.Record("b", null, Second * From, Second * To);
        _recorder.Record("b", null, Second * From, Second * To);
        _recorder.RecordOpen("b", null, Second);
        _recorder.RecordOpen("a", null, Second);

        Assert.Equal(
            [("a", null, 0, 0, 1), ("b", null, 0, 0, 1), ("b", null, 7, 2, 0), ("b", Phase.Run, 7, 1, 0)],
            _recorder.ToStats().Select(one =>
                (one.Step, one.Phase, one.PeakLevel, one.AgesAtEnd.Count, one.Open.Count)));
    }

    [Fact]
    public void Further_names_of_a_script_share_a_row_and_known_ones_keep_theirs()
    {
        for (var step = 0; step < JobLimits.StepsMax + 4; step++)
            _recorder.RecordOpen($"{step}", null, Second);
        _recorder.RecordOpen("0", null, Second);

        Assert.Equal(
            [("", 3), ("0", 2)], _recorder.ToStats().Take(2).Select(one => (one.Step, one.Open.Count)));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void The_waits_of_another_node_have_a_limit_all_together(long more, bool isRead)
    {
        static LatencyHistogram Ages(long count) => LatencyHistogram.From([(1, count)]);
        var writer = new FieldWriter();
        var waits = new WaitStats("", null) { AgesAtEnd = Ages(JobLimits.CountMax - 2) };
        WaitStats.Write(writer, waits with { AgesAtStart = Ages(1), Open = Ages(1 + more) });
        var reader = new FieldReader(writer.Written);

        WaitStats.Read(ref reader);

        Assert.Equal(isRead, reader.Fault is null);
    }
}
