using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>Where a command writes, and what the output can show.</summary>
/// <param name="IsTerminal">Whether the output is a terminal, where tables can redraw themselves.</param>
/// <param name="HasColors">False where NO_COLOR is set.</param>
/// <param name="Width">Columns of the terminal.</param>
public sealed record CliContext(
    TextWriter Out, TextWriter Error, bool IsTerminal, bool HasColors, int Width, TimeProvider Time)
{
    private const int WidthOfFiles = 120;

    public TextWriter Out { get; init; } = WithLineFeeds(Out);

    public TextWriter Error { get; init; } = WithLineFeeds(Error);

    /// <summary>What gates are asked with; null for nothing.</summary>
    public string? Token { get; init; }

    /// <summary>Whether to show every change of a job, and the whole of its result.</summary>
    public bool IsVerbose { get; init; }

    public ClientWords Words { get; init; } = ClientWords.CommandLine;

    /// <summary>Whether errors belong to a node's log in JSON.</summary>
    public bool HasJsonErrors { get; init; }

    /// <summary>The context of this process.</summary>
    public static CliContext OfProcess()
    {
        if (OperatingSystem.IsWindows()) WindowsConsole.UseUnicode();
        var term = Environment.GetEnvironmentVariable("TERM");
        var isTerminal = !Console.IsOutputRedirected && term is not "dumb"
            && (!OperatingSystem.IsWindows() || WindowsConsole.TryUseAnsi());
        var hasColors = isTerminal
            && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));
        return new CliContext(
            Console.Out, Console.Error, isTerminal, hasColors,
            isTerminal ? WidthOfTerminal() : WidthOfFiles, TimeProvider.System)
        {
            Token = TokenOf(given: null),
        };
    }

    /// <summary>For output that is no terminal.</summary>
    public static CliContext OfFiles(TextWriter output, TextWriter error) =>
        new(output, error, IsTerminal: false, HasColors: false, WidthOfFiles, TimeProvider.System);

    /// <summary>The given token, or else that of the environment; null if there is none.</summary>
    public static string? TokenOf(string? given) =>
        (given ?? Environment.GetEnvironmentVariable("HYPERSCALE_TOKEN"))?.Trim() is { Length: > 0 } token
            ? token
            : null;

    /// <summary>Writes one line <c>hyperscale: message</c>, with control codes replaced by blanks.</summary>
    public void WriteError(string message) => WriteError(message, null);

    /// <summary>The same with a stack trace.</summary>
    public void WriteError(string message, string? stack) => Error.WriteLine(HasJsonErrors
        ? new LogLine("error", message, null, stack).AsJson()
        : $"hyperscale: {Figures.Clean(message)}{(stack is null ? "" : $"\n{stack}")}");

    /// <summary>Writes a node's line for standard output. A container has it in the same log.</summary>
    public void WriteNews(string message, string? node = null) =>
        Out.WriteLine(LogLine.IsJson ? new LogLine("info", message, node).AsJson() : message);

    // So a script gets the same bytes on every system.
    private static TextWriter WithLineFeeds(TextWriter writer)
    {
        writer.NewLine = "\n";
        return writer;
    }

    // A terminal that does not know its size says 0.
    private static int WidthOfTerminal() => Console.WindowWidth is var width and > 0 ? width : WidthOfFiles;
}
