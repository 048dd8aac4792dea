using System.Text;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>Logs the lines that a command would print. It takes only whole lines.</summary>
internal sealed partial class LoggerWriter(ILogger logger, LogLevel level) : TextWriter
{
    public override Encoding Encoding => Encoding.Unicode;

    /// <param name="logger">Without one, only warnings are printed.</param>
    public static CliContext ContextOf(ILogger? logger) => logger is null
        ? ContextOf(Null, new ConsoleLines())
        : ContextOf(
            new LoggerWriter(logger, LogLevel.Information), new LoggerWriter(logger, LogLevel.Warning));

    public static CliContext ContextOf(TextWriter output, TextWriter error) =>
        CliContext.OfFiles(output, error) with { Words = LibraryWords.Instance };

    public override void Write(char value) => throw new NotSupportedException("write a whole line");

    public override void WriteLine(string? value) => Log(logger, level, value);

    [LoggerMessage(Message = "{Line}")]
    private static partial void Log(ILogger logger, LogLevel level, string? line);

    // A context sets the line ends of its writers, and the console is not ours.
    private sealed class ConsoleLines : TextWriter
    {
        public override Encoding Encoding => Encoding.Unicode;

        public override void WriteLine(string? value) => Console.Error.WriteLine(value);
    }
}
