using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Something that a workload tells about its load, for the notes of the result.</summary>
/// <param name="Count">How often it happened; 0 for a plain statement.</param>
[Encoded]
public sealed partial record NoteCount(
    [Field(1, Max = NoteCount.LengthMax)] string Text,
    [Field(2, Max = JobLimits.CountMax)] long Count)
{
    /// <summary>Different notes of one workflow.</summary>
    public const int KindsMax = 32;

    public const int LengthMax = 512;

    /// <summary>Nodes and stored results know the note by this text. Users read other words.</summary>
    public const string CutRun = "the load ended in the middle of a run, whose later steps were not sent";

    // Sorts after every other text, so that it is always the one that takes the surplus.
    private const string Surplus = "\uFFFF";

    /// <summary>The note as users read it.</summary>
    public string Sentence => Text == Surplus ? "there were more notes than a result keeps"
        : Count == 0 ? Shown
        : Count == 1 ? $"{Shown} (once)"
        : string.Create(CultureInfo.InvariantCulture, $"{Shown} ({Count} times)");

    private string Shown => Text == CutRun
        ? "the load ended in the middle of an iteration, whose later steps were not sent"
        : Text;

    /// <summary>Adds the counts of equal notes and sorts them. The order of merges does not matter.</summary>
    public static IReadOnlyList<NoteCount> Merge(IEnumerable<NoteCount> a, IEnumerable<NoteCount> b)
    {
        var sums = new SortedMap<string, long>();
        foreach (var note in a.Concat(b))
        {
            var text = ClippedText.Of(note.Text, LengthMax);
            sums[text] = Math.Min(sums.GetValueOrDefault(text) + note.Count, JobLimits.CountMax);
        }

        var notes = sums.Select(sum => new NoteCount(sum.Key, sum.Value));
        return sums.Count <= KindsMax ? [.. notes] : [.. notes.Take(KindsMax - 1), new(Surplus, 0)];
    }
}
