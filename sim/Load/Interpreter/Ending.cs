using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>How a request or a wait for a message has ended for its user.</summary>
/// <param name="Passages">What its rules look at; null if it timed out or broke off.</param>
/// <param name="At">When its last byte came, or its time was over.</param>
internal sealed record Ending(Func<IReadOnlyList<Passage>>? Passages, Window At)
{
    /// <summary>It ended so near to a deadline that the log does not tell which came first.</summary>
    public static readonly Ending Doubtful = new(null, default);

    /// <summary>Whether it is a stream that the server ended before the awaited event.</summary>
    public bool IsShort { get; init; }

    public bool IsStream { get; init; }

    /// <param name="arrival">Null if it never came.</param>
    public static Ending Of(
        Instant? arrival, Window begin, Duration timeout, Func<IReadOnlyList<Passage>> read)
    {
        if (arrival is not { } at) return new Ending(null, new Window(begin.To, Instant.Never));
        return at + Timing.Grain < begin.From + timeout ? new Ending(read, new Window(at, at)) : Doubtful;
    }

    public static Ending OfRequest(
        JsonObject step, LoggedRequest logged, Window begin, UserLog user, Rules rules)
    {
        var (stream, timeout) = (step["stream"], user.Workflow.TimeoutOf(step));
        var duration = JobScript.DurationOf((stream as JsonObject)?["duration"]);
        if (stream is not null && logged.Response is { Status: >= 200 and < 300 }
            && logged.Arrivals.Count > 0)
            return OfStream(stream, logged, begin + (duration ?? timeout), user.Timing, rules);
        // The manual leaves open what the end of the duration does to a response that is no stream.
        if (duration is not null && logged.Answered is null && logged.Arrivals.Count > 0) return Doubtful;
        return Of(logged.Answered, begin, duration ?? timeout, () =>
            [new Passage(logged.Request.Method == "HEAD" ? "" : Texts.Body(logged.Response!))]);
    }

    /// <param name="over">When its duration or its timeout ends.</param>
    private static Ending OfStream(
        JsonNode stream, LoggedRequest logged, Window over, Timing timing, Rules rules)
    {
        var (fields, format) = (stream as JsonObject ?? [], EventStream.FormatOf(stream));
        var (pieces, events) = (logged.Response!.Pieces, new List<Passage>());
        if (over.From <= logged.Arrivals[0] + Timing.Grain) return Doubtful;
        // Each piece, and then the end.
        for (var part = 1; part <= pieces.Count + 1; part++)
        {
            var at = part > pieces.Count ? logged.Answered ?? Instant.Never
                : part < logged.Arrivals.Count ? logged.Arrivals[part] : Instant.Never;
            List<Passage> next = part > pieces.Count ? [] : [.. EventStream.Read(pieces[part - 1], format)];
            var last = next.Index().Where(one => events.Count + one.Index + 1 == (int?)fields["events"]
                || (fields["until"] is { } until && rules.IsAwaited(until, one.Item))).ToList();
            if (over.From <= at + Timing.Grain)
            {
                // An event can be whole before its piece is.
                if (last.Count > 0 || at <= timing.Noticed(over.To)) return Doubtful;
                if (fields["duration"] is null)
                    return new Ending(null, new Window(logged.Sent, Instant.Never));
                return format == "chunks" || timing.HasBroken(logged)
                    ? Doubtful
                    : new Ending(() => events, over) { IsStream = true };
            }

            events.AddRange(last.Count > 0 ? next.Take(last[0].Index + 1) : next);
            if (last.Count == 0) continue;
            return new Ending(() => events, new Window(logged.Arrivals[part - 1], at)) { IsStream = true };
        }

        var end = new Window(logged.Answered!.Value, logged.Answered.Value);
        if (format == "chunks") return new Ending(() => [new Passage(Texts.Body(logged.Response))], end);
        return new Ending(() => events, end)
        {
            IsStream = true,
            IsShort = (fields["events"] ?? fields["until"]) is not null,
        };
    }
}
