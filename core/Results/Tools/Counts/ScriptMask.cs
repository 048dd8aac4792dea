using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>Takes the job's secrets out of the names and messages of a script.</summary>
public sealed class ScriptMask(IReadOnlyList<string> secrets)
{
    private const int KnownMax = 4096;

    // No result keeps more of a text.
    private const int LengthMax = 2048;

    private readonly SecretMask _mask = new(secrets);

    // To mask takes time, and most requests have one of a few names.
    private readonly OrderedDictionary<string, string> _known = [];

    public string Of(string text)
    {
        if (secrets.Count == 0) return text;
        text = ClippedText.Of(text, LengthMax);
        if (_known.TryGetValue(text, out var masked)) return masked;
        if (_known.Count == KnownMax) _known.Clear();
        return _known[text] = _mask.Of(text);
    }
}
