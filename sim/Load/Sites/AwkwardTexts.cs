namespace Hyperscale.Det.Sim.Load.Sites;

/// <summary>Values that change the meaning of a text unless they are escaped for their place.</summary>
internal static class AwkwardTexts
{
    /// <summary>Breaks out of every place. It is drawn most often.</summary>
    private const string Worst = "q\"\\;, ]]></a>&'=+%?#é";

    /// <summary>A header can carry these as they are.</summary>
    public static readonly IReadOnlyList<string> OneLine =
    [
        "plain", "Tom & Jerry", "say \"hi\"", "back\\slash", "a+b=c", "50% off", "%41", "a/b?c#d", "x;y,z",
        "it's", "1 < 2 > 0", "<b>bold</b>", "]]>", "&amp;", "Zoë à Köln", "日本語", "🙂", "{\"a\":1}", "[1,2]",
        "null", "007", "12.50", "true", .. Enumerable.Repeat(Worst, 12),
    ];

    public static readonly IReadOnlyList<string> All =
        [.. OneLine, "", " padded ", "two\nlines", "cr\r\nlf", "tab\tbed", "${vu}"];
}
