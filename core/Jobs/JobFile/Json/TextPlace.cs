namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>A place in a text; lines and columns count from 1.</summary>
internal readonly record struct TextPlace(int Line, int Column)
{
    /// <summary>The place right after the text.</summary>
    public static TextPlace Of(ReadOnlySpan<char> before) =>
        new(before.Count('\n') + 1, before.Length - before.LastIndexOf('\n'));

    public override string ToString() => $"line {Line}, column {Column}";
}
