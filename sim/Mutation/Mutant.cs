using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>A small, deliberate bug in core or the load generator. A checker or test must detect
/// it.</summary>
/// <param name="File">Path in the source tree, for example <c>core/Jobs/JobSpec.cs</c>.</param>
/// <param name="Find">Text that occurs exactly once in the file.</param>
/// <param name="Checkers">Checkers that may detect it first. Empty if only a test of core can, because runs
/// reach the situation never or too rarely.</param>
/// <param name="About">What is wrong, in one sentence.</param>
public sealed record Mutant(
    string Name, string File, string Find, string Replace, IReadOnlyList<string> Checkers, string About)
{
    private const string FindMark = "--- find\n";
    private const string ReplaceMark = "--- replace\n";

    private const string Expected =
        "'about:', 'file:' and 'checker:', or 'test:' in its place, are expected before '--- find'";

    /// <summary>The folder that it changes, for example <c>Nodes/Gate</c> or <c>Load/Meters</c>. The mutant
    /// is in the folder of the same name in <c>sim/Mutation/mutants</c>.</summary>
    public string Folder => File[(File.IndexOf('/') + 1)..File.LastIndexOf('/')];

    /// <summary>The test of core that fails with it, as type and method; null if a checker detects
    /// it.</summary>
    public string? Test { get; init; }

    /// <summary>The only profile that detects it; null if others do as well.</summary>
    public string? Profile { get; init; }

    /// <summary>The seed that detected it in the last hunt; null if there was none.</summary>
    public long? Seeds { get; init; }

    /// <summary>Where <see cref="Find"/> begins in the file; null if it has to be there once.</summary>
    public int? At { get; init; }

    /// <summary>Reads a mutant: the lines <c>about:</c>, <c>file:</c> and <c>checker:</c> (with optional
    /// <c>seeds:</c> and <c>profile:</c>) or <c>test:</c>, then the text to find and its replacement, each
    /// after its mark.</summary>
    public static bool TryRead(
        string name, string text, [NotNullWhen(true)] out Mutant? mutant, out string fault)
    {
        mutant = null;
        var find = text.IndexOf(FindMark, StringComparison.Ordinal);
        var replace = text.IndexOf(ReplaceMark, StringComparison.Ordinal);
        fault = $"mutant {name}: '--- find' and then '--- replace' are expected, each on a line of its own";
        if (find < 0 || replace < find) return false;
        var head = text[..find].Split('\n');
        var (about, file, test) = (Field(head, "about"), Field(head, "file"), Field(head, "test"));
        var checkers = Field(head, "checker");
        var isHunted = long.TryParse(
            Field(head, "seeds"), NumberStyles.None, CultureInfo.InvariantCulture, out var seeds);
        fault = $"mutant {name}: {Expected}";
        if (about is null || file is null || checkers is null == test is null) return false;
        fault = "";
        mutant = new Mutant(
            name,
            file,
            text[(find + FindMark.Length)..replace].TrimEnd('\n'),
            text[(replace + ReplaceMark.Length)..].TrimEnd('\n'),
            checkers?.Split(',', StringSplitOptions.TrimEntries) ?? [],
            about)
        {
            Test = test,
            Seeds = isHunted ? seeds : null,
            Profile = Field(head, "profile"),
        };
        return true;
    }

    /// <summary>Applies the change to the file's text. Null, with a fault, if the text to find does not occur
    /// exactly once.</summary>
    public string? Apply(string source, out string fault)
    {
        fault = "";
        if (At is { } start) return source.Remove(start, Find.Length).Insert(start, Replace);
        var count = 0;
        for (var at = source.IndexOf(Find, StringComparison.Ordinal); at >= 0;
            at = source.IndexOf(Find, at + 1, StringComparison.Ordinal))
            count++;
        fault = count == 1
            ? ""
            : $"mutant {Name}: its text is in {File} {count} times; it has to be there once";
        return count == 1 ? source.Replace(Find, Replace, StringComparison.Ordinal) : null;
    }

    private static string? Field(string[] lines, string key)
    {
        var line = lines.FirstOrDefault(one => one.StartsWith(key + ":", StringComparison.Ordinal));
        return line?[(key.Length + 1)..].Trim() is { Length: > 0 } value ? value : null;
    }
}
