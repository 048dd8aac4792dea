using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Invocation;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>What a shell can offer for the last word of a command line, one a line: commands and values, or
/// options once the word begins with a dash.</summary>
/// <remarks>Shells ask with <c>hyperscale [suggest] "hyperscale watch --g"</c>.</remarks>
internal sealed class Offers(RootCommand root) : SynchronousCommandLineAction
{
    public static void AddTo(RootCommand root)
    {
        foreach (var suggest in root.Directives.OfType<SuggestDirective>()) suggest.Action = new Offers(root);
    }

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var line = parseResult.Tokens.Count > 0 ? parseResult.Tokens[^1].Value : "";
        foreach (var offer in For(line)) parseResult.InvocationConfiguration.Output.WriteLine(offer);
        return (int)ExitCode.Ok;
    }

    private IEnumerable<string> For(string line)
    {
        var parsed = root.Parse(line);
        var words = line.Split(' ');
        var word = words[^1];
        var command = parsed.CommandResult.Command;
        // The parser takes every word after an option for its value, if the option can be repeated.
        var option = words.Length > 1 ? OptionOf(parsed, words[^2]) : null;
        var known = option is { Arity.MinimumNumberOfValues: > 0 }
            ? option.GetCompletions(parsed.GetCompletionContext())
            : command.GetCompletions(parsed.GetCompletionContext());
        return known.Select(item => item.InsertText ?? item.Label)
            .Where(text => text.StartsWith(word, StringComparison.Ordinal))
            .Where(text => word.StartsWith('-') == text.StartsWith("--", StringComparison.Ordinal))
            .Where(text => text[0] is not '/' && text is not ("-?" or "-h"));
    }

    private static Option? OptionOf(ParseResult parsed, string word) =>
        parsed.CommandResult.Command.Options.FirstOrDefault(option => option.Name == word);
}
