using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>A way in which programs and people write a command for a shell.</summary>
/// <param name="Join">Stands between two options.</param>
/// <param name="CanWrite">Whether it keeps a word as it is.</param>
internal sealed record Quoting(
    string Name, bool IsBash, string Join, Func<string, string> Quote, Func<string, bool> CanWrite)
{
    private const string BashLine = " \\\n  ";

    public static Quoting Postman { get; } =
        new("Postman", true, BashLine, word => $"'{word.Replace("'", "'\\''")}'", _ => true);

    public static IReadOnlyList<Quoting> All { get; } =
    [
        Postman,
        new("Chrome", true, BashLine, word => Escaped(word, "[\0-\x1f!']", c => $"\\u{c:x4}"), _ => true),
        new("Firefox", true, BashLine, word => Escaped(word, "[^ -~]|['!]", OfFirefox), _ => true),
        new("double quotes", true, " ", word => $"\"{Before(word, "[\"$`\\\\]", "\\")}\"", _ => true),
        new("backslashes", true, " ", word => word == "" ? "''" : Before(word, "[ -+;<>?[-^`{-~]", "\\"),
            word => word.All(c => !char.IsWhiteSpace(c) || c == ' ')),
        new("Chrome for cmd", false, " ^\r\n  ", OfChromeForCmd, word => !word.Contains('\r')),
        new("cmd", false, " ^\n  ", word => $"\"{Regex.Replace(word, "(\\\\*)(\"|$)", ForWindows)}\"",
            word => !word.Any(char.IsControl) && !(word.Contains('"') && word.Any("^&|<>".Contains))
                && !word.Contains("%^") && !word.Contains("^{")),
        new("PowerShell", false, " `\n  ", word => $"'{word.Replace("'", "''")}'", _ => true),
        new("PowerShell, double quotes", false, " `\n  ",
            word => $"\"{Before(word, "[`\"$]", "`").Replace("\r", "`r").Replace("\n", "`n")}\"", _ => true),
    ];

    public string Write(IEnumerable<string[]> options) => string.Join(Join, [
        "curl",
        .. options.Select(option => string.Join(' ', option.Select(word =>
            Regex.IsMatch(word, @"^-[-a-zA-Z]+\z") ? word : Quote(word)))),
    ]);

    private static string Before(string word, string special, string escape) =>
        Regex.Replace(word, special, found => escape + found.Value);

    private static string Escaped(string word, string special, Func<int, string> escape) =>
        Regex.IsMatch(word, special)
            ? $"$'{Regex.Replace(word.Replace("\\", "\\\\"), special, found => found.Value switch
            {
                "'" => "\\'",
                "\n" => "\\n",
                "\r" => "\\r",
                _ => escape(found.Value[0]),
            })}'"
            : $"'{word}'";

    private static string OfFirefox(int c) => c == '!' ? "\\041" : c < 256 ? $"\\x{c:x2}" : $"\\u{c:x4}";

    private static string OfChromeForCmd(string word)
    {
        var escaped = Before(Before(word, "[\\\\\"]", "\\"), "[!\"#$%&()<>@[-^`{|}]", "^");
        return $"^\"{Regex.Replace(escaped, @"%(?=\w)", "%^").Replace("\n", "^\r\n\r\n")}^\"";
    }

    private static string ForWindows(Match found) =>
        $"{found.Groups[1]}{found.Groups[1]}{(found.Groups[2].Length > 0 ? "\\\"" : "")}";
}
