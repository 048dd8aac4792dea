using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>The quoting of Windows: cmd.exe takes ^ as an escape outside of quotes, and then the program
/// reads its own quotes and backslashes.</summary>
internal sealed partial class CmdWords(string text, ConvertedJob job) : ShellWords(text, job)
{
    private bool _isShellQuoted;
    private bool _isQuoted;

    protected override void Read()
    {
        if (!IsInWord && ReadWholeWord()) return;
        if (!_isShellQuoted && Skip(Continuation()) is not null) return;
        if (Text.AsSpan(At).StartsWith("%%", StringComparison.Ordinal))
            Note("the job has %% as the prompt of cmd passes it on; a batch file would send one %");
        if (KeepUnknown(Variable())) return;
        if (!_isShellQuoted && Skip("^\"")) _isQuoted = !_isQuoted;
        else if (!_isShellQuoted && Skip("^")) Add(IsAtEnd ? "" : Text.AsSpan(At++, 1));
        else if (Skip(Backslashes()) is { } backslashes) ReadBackslashes(backslashes.Length);
        else if (_isQuoted && Skip("\"\"")) Add('"');
        else if (Skip("\"")) (_isShellQuoted, _isQuoted, IsInWord) = (!_isShellQuoted, !_isQuoted, true);
        else if (_isQuoted) Add(Text[At++]);
        else ReadPlain("&|");
        if (!IsInWord) _isShellQuoted = false;
        if (IsAtEnd && _isQuoted) Note("a quote \" is never closed; check that you copied the whole command");
    }

    private bool ReadWholeWord()
    {
        if (Command.Words.Count == 0 && Skip(Comment()) is not null) return true;
        if (Skip("^\"")) ReadQuoted("^\"", ReadOfBrowser);
        else if (OfOlderChrome().IsMatch(Text, At) && Skip("\"")) ReadQuoted("\"", ReadOfBrowser);
        else if (Skip("'"))
        {
            Note("cmd does not know single quotes; the job has the text between them");
            ReadQuoted("'", () => Add(Text[At++]));
            while (Skip(@"\''"))
            {
                Add('\'');
                ReadQuoted("'", () => Add(Text[At++]));
            }
        }
        else return false;
        return true;
    }

    // Browsers double every backslash, although Windows halves only those before a quote. The job gets
    // what the browser sent.
    private void ReadOfBrowser()
    {
        if (Skip("^\n\n") || Skip("^\r\n\r\n")) Add('\n');
        else if (Skip(EscapeOfBrowser()) is { } escape) Add(escape.Value[^1]);
        else Add(Text[At++]);
    }

    // Backslashes are special only before a quote.
    private void ReadBackslashes(int count)
    {
        Add(new string('\\', Next == '"' ? count / 2 : count));
        if (count % 2 == 0 || !Skip("\"")) return;
        Add('"');
        _isShellQuoted = !_isShellQuoted;
    }

    [GeneratedRegex(@"\G\^[ \t]*\r?\n")]
    private static partial Regex Continuation();

    [GeneratedRegex(@"\G" + CmdVariable)]
    private static partial Regex Variable();

    [GeneratedRegex(@"\G\\+")]
    private static partial Regex Backslashes();

    [GeneratedRegex(@"\G(@?rem\b|::).*", RegexOptions.IgnoreCase)]
    private static partial Regex Comment();

    [GeneratedRegex("""\G"[^"\n]*(\^\\\^"|%\^|\^\{)""")]
    private static partial Regex OfOlderChrome();

    [GeneratedRegex("""\G(\^?\\\^?[\\"$`]|\^.)""")]
    private static partial Regex EscapeOfBrowser();
}
