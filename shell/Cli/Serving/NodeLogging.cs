using Hyperscale.Det.Shell.Cli.Terminal;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>Where nodes log to: standard error, one line each.</summary>
internal static class NodeLogging
{
    /// <param name="isVerbose">Whether to log at debug level, with stack traces.</param>
    /// <param name="least">The lowest level that is logged otherwise.</param>
    public static ILoggerFactory Create(bool isVerbose, LogLevel least) => LoggerFactory.Create(logging =>
        logging
            .SetMinimumLevel(isVerbose ? LogLevel.Debug : least)
            .AddConsole(console =>
            {
                console.FormatterName = NodeLogLines.FormatterName;
                console.LogToStandardErrorThreshold = LogLevel.Trace;
                // A reader that hangs must not stop the node. The log says later how many lines it lacks.
                console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
            })
            .Services.AddSingleton<ConsoleFormatter>(new NodeLogLines(isVerbose, LogLine.IsJson)));
}

/// <summary>Time in UTC, level, message, and what an exception says.</summary>
internal sealed class NodeLogLines(bool hasStacks, bool isJson) : ConsoleFormatter(FormatterName)
{
    public const string FormatterName = "node-lines";

    public override void Write<TState>(
        in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var message = logEntry.Formatter(logEntry.State, logEntry.Exception);
        if (logEntry.Exception is { } cause) message = $"{message}: {cause.Message}";
        var node = (logEntry.State as IEnumerable<KeyValuePair<string, object?>>)
            ?.FirstOrDefault(value => value.Key == "Node").Value;
        var line = new LogLine(
            Word(logEntry.LogLevel), message, node?.ToString(),
            hasStacks ? logEntry.Exception?.ToString() : null);
        textWriter.WriteLine(isJson ? line.AsJson() : line.AsText());
    }

    private static string Word(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warning",
        LogLevel.Error or LogLevel.Critical or LogLevel.None => "error",
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {level}"),
    };
}
