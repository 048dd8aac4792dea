namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>The notes about one run of a load tool.</summary>
internal sealed class ToolNotes
{
    // Messages of scripts often differ in each run, and must leave room for the other notes.
    private const int DetailsMax = 3;

    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, int> _details = new(StringComparer.Ordinal);

    public IReadOnlyList<NoteCount> All =>
        NoteCount.Merge([.. _counts.Select(note => new NoteCount(note.Key, note.Value))], []);

    /// <param name="text">One of the few texts of this program.</param>
    public void Add(string text, long count) =>
        _counts[text] = ToolResults.Sum(_counts.GetValueOrDefault(text), count);

    /// <param name="detail">Any text of the tool or the script.</param>
    public void Add(string text, string detail, long count)
    {
        var note = $"{text}: {detail}";
        if (!_counts.ContainsKey(note))
        {
            var known = _details.GetValueOrDefault(text);
            if (known < DetailsMax) _details[text] = known + 1;
            else note = $"{text}: others";
        }

        Add(note, count);
    }
}
