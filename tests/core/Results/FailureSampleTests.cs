using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class FailureSampleTests
{
    [Fact]
    public void A_merge_keeps_the_three_earliest_of_each_step_and_kind()
    {
        var merged = FailureSample.Merge(
            [At("pay", 5), At("pay", 1), At("log in", 9)], [At("pay", 3), At("pay", 2)]);

        Assert.Equal([At("log in", 9), At("pay", 1), At("pay", 2), At("pay", 3)], merged);
    }

    [Fact]
    public void Every_step_keeps_a_sample_before_any_keeps_two()
    {
        var steps = Enumerable.Range(0, FailureSample.CountMax).Select(i => $"step {i}").ToList();

        var merged = FailureSample.Merge([.. steps.Select(s => At(s, 1))], [.. steps.Select(s => At(s, 2))]);

        Assert.Equal(steps.Order(StringComparer.Ordinal).Select(step => At(step, 1)), merged);
    }

    [Fact]
    public void Samples_merge_alike_in_any_order() =>
        Gen.Select(SampleGens.Failure.List[0, 40], SampleGens.Failure.List[0, 40], SampleGens.Failure.List)
            .Sample((a, b, c) => Assert.Equal(
                FailureSample.Merge(FailureSample.Merge(a, b), c),
                FailureSample.Merge(FailureSample.Merge(c, a), b)));

    [Fact]
    public void Notes_merge_alike_in_any_order() =>
        Gen.Select(SampleGens.Note.List[0, 60], SampleGens.Note.List[0, 60], SampleGens.Note.List[0, 60])
            .Sample((a, b, c) => Assert.Equal(
                NoteCount.Merge(NoteCount.Merge(a, b), c), NoteCount.Merge(NoteCount.Merge(c, a), b)));

    [Fact]
    public void Too_many_notes_end_with_one_that_says_so()
    {
        var notes = NoteCount.Merge(Enumerable.Range(0, 40).Select(i => new NoteCount($"note {i}", 1)), []);

        Assert.Equal(NoteCount.KindsMax, notes.Count);
        Assert.Equal("there were more notes than a result keeps", notes[^1].Sentence);
    }

    [Fact]
    public void A_text_that_was_cut_ends_with_dots()
    {
        var body = (At("pay", 1) with { Body = new string('x', 5000) }).Clipped().Body;

        Assert.Equal($"{new string('x', FailureSample.TextLengthMax - 3)}...", body);
    }

    private static FailureSample At(string step, long seconds) =>
        new(step, "status 500", Duration.FromSeconds(seconds), "GET /");
}
