using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Removes the prompts that people copy from a terminal together with a command.</summary>
internal static partial class TerminalPrompts
{
    private const string OfNextLine = @"(>>?|More\?|d?quote>|heredoc>)([ ]|$)";
    private const string AfterContinuation = @"[\\^`][ \t]*\r?\n";

    public static string Remove(string text, ConvertedJob job)
    {
        // A line that begins with > can also name a file for the output, or belong to a body.
        var hasPrompts = PromptBeforeOption().IsMatch(text)
            || (First().IsMatch(text) && !LineWithoutPrompt().IsMatch(text));
        text = First().Replace(text, "");
        if (!hasPrompts || Next().Match(text) is not { Success: true } prompt) return text;
        job.Note($"took '{prompt.Value}' at the start of lines for the prompt of a terminal, and removed it");
        return Next().Replace(text, "");
    }

    [GeneratedRegex(
        @"^[ \t]*([$%>] |PS [^>\n]*>|[A-Z]:\\[^>\n]*>|[\w.-]+@\S+[$#] )(?= *curl)", RegexOptions.Multiline)]
    private static partial Regex First();

    [GeneratedRegex("^" + OfNextLine, RegexOptions.Multiline)]
    private static partial Regex Next();

    [GeneratedRegex(AfterContinuation + OfNextLine + @"[ \t]*(-|['""]?https?://)")]
    private static partial Regex PromptBeforeOption();

    [GeneratedRegex(AfterContinuation + "(?!" + OfNextLine + ")", RegexOptions.Multiline)]
    private static partial Regex LineWithoutPrompt();
}
