using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>The quoting of PowerShell 7.3 and later, which passes words on as they are.</summary>
internal sealed partial class PowerShellWords(string text, ConvertedJob job) : ShellWords(text, job)
{
    private const string Letters = "0abefnrtv";
    private const string Meanings = "\0\a\b\e\f\n\r\t\v";

    protected override void Read()
    {
        if (Skip(Continuation()) is not null) EndWord();
        else if (!IsInWord && Skip("--% ")) ReadAsWindows();
        else if (!IsInWord && Next == '#') RestOfLine();
        else if (!IsInWord && Skip("@'\n")) ReadQuoted("\n'@", () => Add(Text[At++]));
        else if (!IsInWord && Skip("@\"\n")) ReadQuoted("\n\"@", ReadExpanding);
        else if (Next is '\'' or '"') ReadString(Next);
        else if (Next is '`' or '$') ReadExpanding();
        else ReadPlain(";&|");
    }

    private void ReadString(char quote)
    {
        var (start, isWord) = (At++, !IsInWord);
        Action readOne = quote == '"' ? ReadExpanding : () => Add(Text[At++]);
        ReadQuoted($"{quote}", readOne);
        while (Skip($"{quote}"))
        {
            Add(quote);
            ReadQuoted($"{quote}", readOne);
        }

        if (ForOlderVersions().IsMatch(Text.AsSpan(start..At)))
            Note("the job has \\\" as PowerShell 7.3 passes it on; if the command is for an older version "
                + "or for bash, remove the backslashes");
        // A word that begins with a quote ends with it.
        if (isWord) EndWord();
    }

    private void ReadExpanding()
    {
        if (Skip(CharacterCode()) is { } code)
            Add((char)int.Parse(code.Groups[1].ValueSpan, CultureInfo.InvariantCulture));
        else if (Skip(UnicodeEscape()) is { } escape)
            Add(Rune.TryCreate(Convert.ToInt32(escape.Groups[1].Value, 16), out var rune) ? $"{rune}" : "?");
        else if (At + 1 < Text.Length && Skip("`"))
            Add(Letters.IndexOf(Text[At++], StringComparison.Ordinal) is >= 0 and var i
                ? Meanings[i]
                : Text[At - 1]);
        else if (!KeepUnknown(Expansion()))
            Add(Text[At++]);
    }

    // After --%, the rest of the line goes to the program unread.
    private void ReadAsWindows()
    {
        foreach (var command in Split(RestOfLine(), ShellKind.Cmd, Job))
            Command.Words.AddRange(command.Words);
    }

    [GeneratedRegex(@"\G`[ \t]*\r?\n")]
    private static partial Regex Continuation();

    [GeneratedRegex(@"\G\$\(\[char\]([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3})\)")]
    private static partial Regex CharacterCode();

    [GeneratedRegex(@"\G`u\{([0-9a-fA-F]{1,6})\}")]
    private static partial Regex UnicodeEscape();

    [GeneratedRegex(@"\G\$([\w?]+(:\w+)?|[$^]|\{[^}\n]*\}?|\((?>[^()]+|\([^()]*\))*\)?)")]
    private static partial Regex Expansion();

    // The first quote within it has a backslash.
    [GeneratedRegex("""^.[^"]*\\`?" """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ForOlderVersions();
}
