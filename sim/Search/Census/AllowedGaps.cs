using System.IO.Enumeration;

namespace Hyperscale.Det.Sim.Search.Census;

/// <summary>The gaps that CI accepts, from <c>allowed-gaps.txt</c>.</summary>
internal sealed class AllowedGaps(string text)
{
    public const string File = "sim/Search/Census/allowed-gaps.txt";

    public static AllowedGaps Read()
    {
        using var file = new StreamReader(
            typeof(AllowedGaps).Assembly.GetManifestResourceStream("allowed-gaps")
            ?? throw new FileNotFoundException(File));
        return new AllowedGaps(file.ReadToEnd());
    }

    /// <summary>The gaps that are not allowed, and the exceptions that are not needed, as sentences.
    /// </summary>
    public List<string> ListFaults(string world, IReadOnlyList<Gap> gaps)
    {
        var allowed = ListPatterns(world).ToList();
        return
        [
            .. gaps.Where(gap => !allowed.Exists(pattern => Matches(pattern, gap)))
                .Select(gap => $"{world}: {gap.Name} {gap.Text}"),
            .. allowed.Where(pattern => pattern[0] != '(' && !gaps.Any(gap => Matches(pattern, gap)))
                .Select(pattern => $"{world}: {pattern} is no gap; remove it from {File}"),
        ];
    }

    private static bool Matches(string pattern, Gap gap) =>
        FileSystemName.MatchesSimpleExpression(pattern.Trim('(', ')'), gap.Name, ignoreCase: false);

    private IEnumerable<string> ListPatterns(string world)
    {
        var hasReason = false;
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line is "" or ['#', ..])
            {
                hasReason = line != "";
                continue;
            }

            if (!hasReason || line.Split(':') is not [var name, var patterns])
                throw new InvalidDataException(
                    $"{File}: write '# REASON' and then 'WORLD: NAMES', not '{line}'");
            if (name != world) continue;
            foreach (var pattern in patterns.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                yield return pattern;
        }
    }
}
