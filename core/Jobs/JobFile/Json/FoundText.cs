using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Shows foreign text in a message: short, on one line, without control characters.</summary>
internal static class FoundText
{
    private const int ShownMax = 40;

    public static string Quoted(string text) => $"\"{Shown(text)}\"";

    public static string Shown(string text, int shownMax = ShownMax)
    {
        var clipped = ClippedText.Of(text, shownMax);
        var shown = new StringBuilder();
        foreach (var c in clipped)
        {
            if (char.IsControl(c)) shown.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
            else shown.Append(c);
        }

        return clipped.Length < text.Length ? $"{shown}..." : shown.ToString();
    }

    /// <summary>Joins names as "a, b and c".</summary>
    public static string Listed(IReadOnlyList<string> names) => Joined(names, "and");

    /// <summary>Joins names as "a, b or c".</summary>
    public static string Alternatives(IReadOnlyList<string> names) => Joined(names, "or");

    private static string Joined(IReadOnlyList<string> names, string word) => names.Count switch
    {
        0 => "nothing",
        1 => names[0],
        _ => $"{string.Join(", ", names.Take(names.Count - 1))} {word} {names[^1]}",
    };
}
