using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Expands <c>{a,b}</c> and <c>[1-9]</c>, as curl does in URLs and in names of uploads.</summary>
internal static partial class CurlGlob
{
    // One more than fit, so that the job tells that it is full.
    private const int TextsMax = JobLimits.StepsMax + 1;

    public static List<string> Expand(string pattern, ConvertedJob job)
    {
        List<string> texts = [""];
        for (var at = 0; at < pattern.Length;)
        {
            var piece = Piece().Match(pattern, at);
            if (!piece.Success || ChoicesOf(piece, job) is not { Count: > 0 } choices)
            {
                job.Note($"curl refuses the brackets in {RawText.Shown(pattern)} without --globoff; the job "
                    + "sends them");
                return [pattern];
            }

            texts = [.. texts.SelectMany(start => choices.Select(choice => start + choice)).Take(TextsMax)];
            at += piece.Length;
        }

        if (texts.Count < TextsMax) return texts;
        job.NoteLoss($"{RawText.Shown(pattern)} stands for more than {JobLimits.StepsMax} requests; use a "
            + "variable with a counter in one step");
        return texts;
    }

    private static List<string> ChoicesOf(Match piece, ConvertedJob job)
    {
        var parts = piece.Groups;
        if (parts["text"].Success) return [parts["text"].Value];
        if (parts["choice"].Captures is { Count: > 0 } choices)
        {
            if (choices.Count == 1)
                job.Note($"curl drops the braces of {RawText.Shown(piece.Value)}, and so does the job; add "
                    + "--globoff to keep them");
            return [.. choices.Select(choice => Escape().Replace(choice.Value, "$1"))];
        }

        var (from, to) = (parts["from"].Value, parts["to"].Value);
        var isNumber = char.IsAsciiDigit(from[0]);
        var (first, last) = isNumber ? (Number(from), Number(to)) : (from[0], to[0]);
        var step = parts["step"].Success ? Number(parts["step"].Value) : 1;
        var range = new List<string>();
        for (var i = first; step > 0 && i <= last && range.Count < TextsMax; i += step)
            range.Add(isNumber ? $"{i}".PadLeft(from[0] == '0' ? from.Length : 0, '0') : $"{(char)i}");
        return range;
    }

    private static long Number(string digits) => long.Parse(digits, CultureInfo.InvariantCulture);

    // Empty brackets and IPv6 addresses are plain text.
    [GeneratedRegex(
        """
        \G( \\(?<text>[][{}]) | (?<text>[^][{}\\]+ | \\ | \[\] | \[[0-9a-fA-F.]*:[0-9a-fA-F:.]*(%\w+)?\])
          | \{(?!\}) (?<choice>(?>[^][{},\\]|\\.)*) (,(?<choice>(?>[^][{},\\]|\\.)*))* \}
          | \[ ((?<from>[0-9]{1,18})-(?<to>[0-9]{1,18}) | (?<from>[a-z])-(?<to>[a-z])
               | (?<from>[A-Z])-(?<to>[A-Z])) (:(?<step>[0-9]{1,18}))? \] )
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Piece();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}
