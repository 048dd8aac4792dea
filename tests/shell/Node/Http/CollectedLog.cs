using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

/// <summary>Keeps what was logged.</summary>
internal sealed class CollectedLog : ILogger
{
    public ConcurrentQueue<(string Text, Exception? Cause)> Errors { get; } = new();

    /// <summary>Everything, errors included.</summary>
    public ConcurrentQueue<string> Lines { get; } = new();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        Lines.Enqueue(formatter(state, exception));
        if (logLevel >= LogLevel.Error) Errors.Enqueue((formatter(state, exception), exception));
    }
}
