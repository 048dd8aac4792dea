using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

internal enum ShellKind : byte { Bash, Cmd, PowerShell }

/// <summary>A command as its program gets it.</summary>
internal sealed class ShellCommand
{
    public List<string> Words { get; } = [];

    /// <summary>Its standard input, if the text has it.</summary>
    public string? Input { get; set; }

    /// <summary>The file that is its standard input.</summary>
    public string? InputFile { get; set; }
}

/// <summary>Splits a text into commands and their words, as the shell does that it was written for.</summary>
internal abstract partial class ShellWords(string text, ConvertedJob job)
{
    // Not the escapes of a URL, such as %C3%A9.
    protected const string CmdVariable = @"%(?![0-9A-Fa-f]{2}\w*%[0-9A-Fa-f]{2})[A-Za-z_]\w*%";

    private readonly List<ShellCommand> _commands = [new()];
    private readonly StringBuilder _word = new();
    private Action<string>? _takeWord;
    private bool _hasWindowsLines;

    protected string Text { get; } = text;

    protected ConvertedJob Job { get; } = job;

    protected int At { get; set; }

    protected bool IsInWord { get; set; }

    protected bool IsAtEnd => At >= Text.Length;

    protected char Next => IsAtEnd ? '\0' : Text[At];

    protected ShellCommand Command => _commands[^1];

    /// <summary>The commands; each has at least one word.</summary>
    /// <param name="kind">Null to tell it from the text.</param>
    public static List<ShellCommand> Split(string text, ShellKind? kind, ConvertedJob job)
    {
        // Where only some lines end so, the carriage returns belong to a body.
        var hasWindowsLines = !BareLineFeed().IsMatch(text);
        if (hasWindowsLines) text = text.Replace("\r\n", "\n", StringComparison.Ordinal);
        if (!text.Contains('\n', StringComparison.Ordinal)) text = text.Replace('\r', '\n');
        var isGuess = false;
        var shell = kind ?? KindOf(text, job, out isGuess);
        text = TerminalPrompts.Remove(text, job);
        var commands = Read(text, shell, hasWindowsLines, job);
        if (isGuess) TellOfOtherReadings(text, shell, commands, job);
        return commands;
    }

    // Another shell counts if it finds nothing wrong with the text, and gives curl as many words.
    private static void TellOfOtherReadings(
        string text, ShellKind guess, List<ShellCommand> commands, ConvertedJob job)
    {
        var words = WordsOfCurl(commands);
        foreach (var other in Enum.GetValues<ShellKind>().Where(kind => kind != guess))
        {
            var trial = new ConvertedJob(job.Folder);
            var theirs = WordsOfCurl(Read(text, other, hasWindowsLines: false, trial));
            if (trial.Notes.Count > 0 || theirs.Count != words.Count) continue;
            if (words.Zip(theirs).FirstOrDefault(pair => pair.First != pair.Second) is not ({ } own, { } its))
                continue;
            var (name, option) = (guess.ToString().ToLowerInvariant(), other.ToString().ToLowerInvariant());
            job.Note($"read {RawText.Shown(own)} as {name} does; if the command means {RawText.Shown(its)}, "
                + $"add --shell {option}");
        }
    }

    private static List<string> WordsOfCurl(List<ShellCommand> commands) =>
        [.. commands.Where(command => CurlCommand.Is(command.Words[0])).SelectMany(command => command.Words)];

    private static List<ShellCommand> Read(
        string text, ShellKind kind, bool hasWindowsLines, ConvertedJob job)
    {
        ShellWords words = kind switch
        {
            ShellKind.Cmd => new CmdWords(text, job),
            ShellKind.PowerShell => new PowerShellWords(text, job),
            _ => new BashWords(text, job),
        };
        words._hasWindowsLines = hasWindowsLines;
        while (!words.IsAtEnd) words.Read();
        words.EndCommand();
        return words._commands.FindAll(command => command.Words.Count > 0);
    }

    /// <summary>Reads at least one character.</summary>
    protected abstract void Read();

    /// <summary>Goes past a text if it comes next.</summary>
    protected bool Skip(string next)
    {
        if (!Text.AsSpan(At).StartsWith(next, StringComparison.Ordinal)) return false;
        At += next.Length;
        return true;
    }

    /// <summary>Goes past what an expression that begins with <c>\G</c> matches here.</summary>
    protected Match? Skip(Regex next)
    {
        if (next.Match(Text, At) is not { Success: true } match) return null;
        At += match.Length;
        return match;
    }

    protected string RestOfLine()
    {
        var start = At;
        while (!IsAtEnd && Next != '\n') At++;
        return Text[start..At];
    }

    /// <summary>Reads a character that is neither quoted nor escaped.</summary>
    protected void ReadPlain(string separators)
    {
        if (!IsInWord || Next is '<' or '>')
        {
            if (Skip(Redirection()) is { } redirection)
            {
                Redirect(redirection.Value);
                return;
            }
        }

        var c = Text[At++];
        if (c == '\n' || separators.Contains(c)) EndCommand();
        else if (char.IsWhiteSpace(c)) EndWord();
        else Add(c);
    }

    /// <summary>Reads up to the closing quote; the opening one has been read.</summary>
    protected void ReadQuoted(string quote, Action readOne)
    {
        IsInWord = true;
        while (!Skip(quote))
        {
            if (IsAtEnd)
            {
                Note($"a quote {quote} is never closed; check that you copied the whole command");
                return;
            }

            if (Next == '\n' && _hasWindowsLines)
                Note("the lines of the text end with CR LF; the job sends line breaks within quotes as LF");
            if (Text.AsSpan(At).StartsWith("\n> ", StringComparison.Ordinal))
                Note("the job sends the '> ' that begins a line within quotes; if it is a prompt, remove it");
            readOne();
        }
    }

    /// <summary>Keeps, as it is written, what only the shell can work out.</summary>
    protected bool KeepUnknown(Regex expression)
    {
        if (Skip(expression) is not { } match) return false;
        Note($"the shell would replace {RawText.Shown(match.Value)}; write its value into the job file");
        Add(match.Value);
        return true;
    }

    protected void Note(string note) => Job.Note(note);

    /// <summary>The next word is for the shell, and the program does not get it.</summary>
    protected void TakeNextWord(Action<string> take)
    {
        EndWord();
        _takeWord = take;
    }

    protected void Add(char c) => Add([c]);

    protected void Add(ReadOnlySpan<char> part)
    {
        IsInWord = true;
        _word.Append(part);
    }

    /// <summary>Returns the word so far, and begins a new one.</summary>
    protected string CutWord()
    {
        // Escaped bytes can make up a character.
        var word = RawText.Of(RawText.Bytes(_word.ToString()));
        _word.Clear();
        IsInWord = false;
        return word;
    }

    protected void EndWord()
    {
        if (!IsInWord) return;
        (_takeWord ?? Command.Words.Add)(CutWord());
        _takeWord = null;
    }

    protected void EndCommand()
    {
        EndWord();
        _takeWord = null;
        if (Command.Words.Count > 0) _commands.Add(new ShellCommand());
    }

    private void Redirect(string sign)
    {
        var command = Command;
        TakeNextWord(file => command.InputFile = sign is "<" or "0<" ? file : command.InputFile);
    }

    // The first sign outside of quotes decides.
    private static ShellKind KindOf(string text, ConvertedJob job, out bool isGuess)
    {
        isGuess = false;
        var (isWindows, isDoubled, hasSingleQuotes) = (false, false, false);
        for (var sign = Sign().Match(text); sign.Success; sign = sign.NextMatch())
        {
            if (sign.Groups["bash"].Success) return ShellKind.Bash;
            if (sign.Groups["cmd"].Success) return ShellKind.Cmd;
            if (sign.Groups["power"].Success) return ShellKind.PowerShell;
            isWindows |= sign.Groups["exe"].Success;
            isDoubled |= sign.Groups["doubled"].Success;
            hasSingleQuotes |= sign.Value[0] == '\'';
        }

        isGuess = true;
        // Bash drops doubled quotes, so nobody writes them for it.
        var kind = !isWindows && (hasSingleQuotes || !isDoubled) ? ShellKind.Bash
            : hasSingleQuotes || text.Contains('`') ? ShellKind.PowerShell : ShellKind.Cmd;
        if (kind == ShellKind.Bash && JsonOfOlderPowerShell().IsMatch(text))
            job.Note("the job has \\\" as bash passes it on; if the command is for PowerShell before 7.3, "
                + "remove the backslashes");
        if (kind == ShellKind.Bash && isDoubled)
            job.Note("read the text as bash does, which drops doubled quotes; if it is for another shell, "
                + "add --shell cmd or --shell powershell");
        // The kind is a guess, so the variables of the other shells count too.
        var (other, variables) =
            kind == ShellKind.Cmd ? ("PowerShell or bash", VariableOfOthers()) : ("cmd", VariableOfCmd());
        foreach (var variable in variables.Matches(text).Select(match => RawText.Shown(match.Value)))
            job.Note($"{other} would replace {variable}; if it is a variable, write its value into the job");
        return kind;
    }

    [GeneratedRegex("""
        (?<bash>\\\r?\n|\$'|<<)
        | (?<cmd>[ \t]\^[ \t]*\r?\n|[ ]\^"|^[A-Z]:\\[^>\n]*>|\^[&|<>]
            |"[^"\n]*\^\\\^"|"\^[{\[][^"\n]*\^[}\]]")
        | (?<power>[ \t]`[ \t]*\r?\n|[ ]--%[ ]|^PS[ ][^>\n]*>|@['"]\r?\n|"[^"`\\\n]*`"|`&)
        | (?<exe>curl\.exe) | (?<!\S)\#.* | \\.
        | '[^']*'(?<doubled>(?='))? | "(?>[^"\\]+|\\[\s\S])*"(?<doubled>(?="))?
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline)]
    private static partial Regex Sign();

    [GeneratedRegex("""'[\[{\s]+\\" """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex JsonOfOlderPowerShell();

    [GeneratedRegex(CmdVariable)]
    private static partial Regex VariableOfCmd();

    [GeneratedRegex(@"\$(env:)?[A-Za-z_]\w*|\$\{\w+\}")]
    private static partial Regex VariableOfOthers();

    [GeneratedRegex(@"(?<!\r)\n")]
    private static partial Regex BareLineFeed();

    [GeneratedRegex(@"\G([0-9&]?>[>&|]?|0?<)")]
    private static partial Regex Redirection();
}
