using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>Parts of responses as short texts for people.</summary>
internal static class ResponseWords
{
    private const int ShownMax = 200;

    public static string Quoted(string text) =>
        text.Length <= ShownMax ? $"\"{text}\"" : $"\"{ClippedText.Of(text, ShownMax)}\"...";

    public static string Quoted(ReadOnlySpan<byte> body) =>
        Quoted(Encoding.UTF8.GetString(body[..Math.Min(body.Length, 4 * ShownMax)]));

    public static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    public static string Text(Duration time) =>
        $"{(time.Nanoseconds / 1e6).ToString("0.###", CultureInfo.InvariantCulture)}ms";

    public static string Counted(int count, string one, string? many = null) =>
        $"{Text(count)} {(count == 1 ? one : many ?? $"{one}s")}";
}
