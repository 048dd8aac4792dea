using System.Text;
using Hyperscale.Det.Shell.Cli.Terminal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>Logs the lines that a command would print. It takes only whole lines.</summary>
internal sealed partial class LoggerWriter(ILogger logger, LogLevel level) : TextWriter
{
    public override Encoding Encoding => Encoding.Unicode;

    public static CliContext ContextOf(ILogger? logger) => CliContext.OfFiles(
        new LoggerWriter(logger ?? NullLogger.Instance, LogLevel.Information),
        new LoggerWriter(logger ?? NullLogger.Instance, LogLevel.Warning));

    public override void Write(char value) => throw new NotSupportedException("write a whole line");

    public override void WriteLine(string? value) => Log(logger, level, value);

    [LoggerMessage(Message = "{Line}")]
    private static partial void Log(ILogger logger, LogLevel level, string? line);
}
