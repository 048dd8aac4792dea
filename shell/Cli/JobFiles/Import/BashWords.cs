using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>The quoting of bash and other POSIX shells.</summary>
internal sealed partial class BashWords(string text, ConvertedJob job) : ShellWords(text, job)
{
    private const string Letters = "abeEfnrtv\\'\"?";
    private const string Meanings = "\a\b\e\e\f\n\r\t\v\\'\"?";

    // Their lines begin after the line that announces them.
    private readonly List<(ShellCommand Command, Match Start)> _hereDocuments = [];

    protected override void Read()
    {
        if (Skip("'")) ReadQuoted("'", () => Add(Text[At++]));
        else if (Skip("\"") || Skip("$\"")) ReadQuoted("\"", () => ReadExpanding("\"\\$`"));
        else if (Skip("$'")) ReadEscapes();
        else if (Skip("\\\n") || Skip("\\\r\n")) return;
        else if (Skip("\\")) Add(IsAtEnd ? "" : Text.AsSpan(At++, 1));
        else if (!IsInWord && Next == '#') RestOfLine();
        else if (Next == '<' && ReadInput()) return;
        else if (Skip("\n")) EndLine();
        else if (Next == '{' && Braces().Match(Text, At) is { Success: true } braces) KeepBraces(braces);
        else if (!KeepUnknown(Expansion())) ReadPlain(";&|");
    }

    private void KeepBraces(Match braces)
    {
        Note($"the shell would make several words of {RawText.Shown(braces.Value)}; check the steps");
        Add(Text[At++]);
    }

    private void ReadExpanding(string escaped)
    {
        if (Skip("\\\n") || KeepUnknown(Expansion())) return;
        if (Next == '\\' && At + 1 < Text.Length && escaped.Contains(Text[At + 1])) At++;
        Add(Text[At++]);
    }

    private bool ReadInput()
    {
        var command = Command;
        if (Skip("<<<")) TakeNextWord(word => command.Input = $"{word}\n");
        else if (Skip(HereDocument()) is { } start) _hereDocuments.Add((command, start));
        else return false;
        EndWord();
        return true;
    }

    private void EndLine()
    {
        EndCommand();
        foreach (var (command, start) in _hereDocuments)
        {
            while (!IsAtEnd)
            {
                while (start.Groups["tabs"].Success && Next == '\t') At++;
                var first = At;
                var line = RestOfLine();
                if (line == start.Groups["end"].Value) break;
                if (start.Groups["quoted"].Success) Add(line);
                else for (At = first; !IsAtEnd && Next != '\n';) ReadExpanding("\\$`");
                if (Skip("\n")) Add('\n');
            }

            Skip("\n");
            command.Input = CutWord();
        }

        _hereDocuments.Clear();
    }

    // $'...', with the escapes of C.
    private void ReadEscapes()
    {
        var part = new StringBuilder();
        ReadQuoted("'", () => part.Append(Skip(Escape()) is { } escape ? Meaning(escape) : $"{Text[At++]}"));
        var pieces = part.ToString().Split('\0', 2);
        if (pieces.Length > 1)
            Note("the shell cuts a string off at its first zero byte, and so does the job; for binary data, "
                + "name a file in bodyFile");
        Add(pieces[0]);
    }

    private static string Meaning(Match escape)
    {
        var digits = escape.Value[2..];
        return escape.Value[1] switch
        {
            'x' => $"{RawText.OfByte(Convert.ToByte(digits, 16))}",
            'u' or 'U' => Character(Convert.ToUInt32(digits, 16)),
            'c' => $"{(char)(digits[0] & 0x1F)}",
            >= '0' and <= '7' => $"{RawText.OfByte((byte)(Convert.ToInt32(escape.Value[1..], 8) & 0xFF))}",
            var letter => $"{Meanings[Letters.IndexOf(letter, StringComparison.Ordinal)]}",
        };
    }

    // Bash encodes each half of a character by itself.
    private static string Character(uint code) =>
        Rune.TryCreate(code, out var rune) ? rune.ToString()
        : code > 0xFFFF ? "\uFFFD"
        : RawText.Of([0xED, (byte)(0x80 | ((code >> 6) & 0x3F)), (byte)(0x80 | (code & 0x3F))]);

    [GeneratedRegex(
        """\G\\([abeEfnrtv\\'"?]|[0-7]{1,3}|x[0-9a-fA-F]{1,2}|u[0-9a-fA-F]{1,4}|U[0-9a-fA-F]{1,8}|c[@-z])""")]
    private static partial Regex Escape();

    [GeneratedRegex(
        @"\G(\$([A-Za-z_][A-Za-z0-9_]*|[0-9$?!#@*-]|\{[^}\n]*\}?|\((?>[^()]+|\([^()]*\))*\)?)|`[^`\n]*`?)")]
    private static partial Regex Expansion();

    [GeneratedRegex(@"\G\{[^\s{}]*(,|\.\.)[^\s{}]*\}")]
    private static partial Regex Braces();

    [GeneratedRegex("""\G<<(?<tabs>-)?[ \t]*(?<quoted>['"\\])?(?<end>[\w.-]+)['"]?""")]
    private static partial Regex HereDocument();
}
