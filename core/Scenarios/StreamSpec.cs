using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>A step reads its answer as events, while they come. It ends when the server ends the answer, or
/// at the first of the given ends.</summary>
/// <param name="Events">After how many events it ends.</param>
/// <param name="Until">The event that it ends with.</param>
/// <param name="Duration">How long after the request's start it ends. It replaces the timeout.</param>
public sealed record StreamSpec(StreamFormat Format, int? Events, AnswerTest? Until, Duration? Duration)
{
    public const string ContentType = "text/event-stream";
}

/// <summary>What an event of a stream is.</summary>
public enum StreamFormat : byte
{
    /// <summary>A server-sent event.</summary>
    Events,

    /// <summary>A line that is not empty.</summary>
    Lines,

    /// <summary>A piece of the body, as it arrives.</summary>
    Chunks,
}
