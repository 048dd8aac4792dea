using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Where the responses so far have had the values that a recording sends.</summary>
/// <remarks>It reads each response once, and keeps only the newest places of a value. So its time grows no
/// faster than the recording.</remarks>
internal sealed partial class SightingIndex
{
    private const int KeptMax = 16;

    private readonly HashSet<string> _sent;
    private readonly Dictionary<string, List<Sighting>> _sightings = [];

    // The responses whose text has a word. It has only the longest word of each token that is sent.
    private readonly Dictionary<string, List<RecordedStep>> _texts = [];

    /// <param name="sent">All values that the recording sends.</param>
    public SightingIndex(HashSet<string> sent)
    {
        _sent = sent;
        foreach (var token in sent.Where(ValueShapes.IsToken))
        {
            _texts.TryAdd(GetLongestWord(token), []);
            _texts.TryAdd(GetLongestWord(Uri.EscapeDataString(token)), []);
        }
    }

    /// <returns>What its response has of the values that are sent.</returns>
    public List<Sighting> Add(RecordedStep step)
    {
        var found = new ResponseSightings(step, _sent).List();
        // Within one response, the first place counts.
        foreach (var sighting in Enumerable.Reverse(found))
        {
            _sightings.TryAdd(sighting.Value, []);
            AddNewest(_sightings[sighting.Value], sighting);
        }

        var entries = step.Exchange.Entries;
        var headers = entries.SelectMany(entry => entry.Response["headers"].Pairs).Select(pair => pair.Value);
        foreach (var text in headers.Append(entries[^1].Url!.Target).Append(entries[^1].Body))
            AddWords(text, step);
        return found;
    }

    /// <summary>In JSON, URLs and hidden fields. The newest comes first.</summary>
    public IReadOnlyList<Sighting> List(string value) => _sightings.GetValueOrDefault(value) ?? [];

    /// <summary>Whether a response may have had the token anywhere.</summary>
    public bool MayHave(string token) => ListTexts(token).Count > 0;

    /// <summary>The newest place that is no list, or else the newest; null without any.</summary>
    public Sighting? FindToken(string token)
    {
        var leaves = List(token).Where(sighting => sighting.Source is not null).ToList();
        if (leaves.Count > 0) return leaves.Find(leaf => !leaf.IsInList) ?? leaves[0];
        return ListTexts(token).Select(step => TextSources.Find(step, token))
            .FirstOrDefault(found => found is not null);
    }

    private static string GetLongestWord(string token) =>
        Word().Matches(token).MaxBy(word => word.Length)?.Value ?? "";

    private static void AddNewest<T>(List<T> list, T item)
    {
        if (list.Count == KeptMax) list.RemoveAt(KeptMax - 1);
        list.Insert(0, item);
    }

    private List<RecordedStep> ListTexts(string token) =>
        _texts.GetValueOrDefault(GetLongestWord(token)) ?? [];

    private void AddWords(string text, RecordedStep step)
    {
        var texts = _texts.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (var word in Word().EnumerateMatches(text))
        {
            if (texts.TryGetValue(text.AsSpan(word.Index, word.Length), out var steps)
                && steps.FirstOrDefault() != step)
                AddNewest(steps, step);
        }
    }

    [GeneratedRegex("[A-Za-z0-9]{4,}")]
    private static partial Regex Word();
}
