using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>The texts of a metric's first label sets. Writing one costs far more than counting.</summary>
internal sealed class LabelTexts
{
    private const int KeptMax = 32;

    private readonly List<(Tag[] Tags, string Text)> _kept = [];

    /// <inheritdoc cref="PrometheusText.Labels"/>
    public string Of(ReadOnlySpan<Tag> tags)
    {
        foreach (var kept in _kept)
            if (AreEqual(kept.Tags, tags)) return kept.Text;
        var text = PrometheusText.Labels(tags);
        if (_kept.Count < KeptMax) _kept.Add((tags.ToArray(), text));
        return text;
    }

    private static bool AreEqual(Tag[] kept, ReadOnlySpan<Tag> tags)
    {
        if (kept.Length != tags.Length) return false;
        for (var i = 0; i < kept.Length; i++)
            if (kept[i].Key != tags[i].Key || !Equals(kept[i].Value, tags[i].Value)) return false;
        return true;
    }
}
