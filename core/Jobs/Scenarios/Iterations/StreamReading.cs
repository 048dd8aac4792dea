using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>Follows one streamed response: counts its events, and decides when it ends and whether it ended
/// well.</summary>
public sealed class StreamReading(IStreamListener listener)
{
    private readonly EventParser _parser = new();
    private StreamSpec _spec = null!;
    private long _count;

    /// <summary>Whether the response is a stream. One with a status other than 200 to 299 is not.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Whether the step wants nothing more of the response.</summary>
    public bool HasEnough { get; private set; }

    /// <summary>Why the step fails; null if the stream gives no reason.</summary>
    public string? Fault { get; private set; }

    /// <summary>A request is about to be sent.</summary>
    public void Expect(StreamSpec spec)
    {
        (_spec, _count, HasBegun, HasEnough, Fault) = (spec, 0, false, false, null);
        _parser.Begin(spec.Format);
    }

    public void TakeHead(int status, ReadOnlySpan<byte> headers)
    {
        HasBegun = status is >= 200 and < 300;
        if (!HasBegun || status == 204 || _spec.Format == StreamFormat.Chunks) return;
        if (_spec.Format == StreamFormat.Events && !IsEventStream(headers))
            Fail($"the answer's Content-Type is not {StreamSpec.ContentType}");
        else if (IsPacked(headers))
            Fail("the stream is compressed; remove the header Accept-Encoding");
    }

    public void TakeBody(ReadOnlySpan<byte> bytes)
    {
        if (!HasBegun || HasEnough || bytes.IsEmpty) return;
        if (_spec.Format == StreamFormat.Chunks)
        {
            Count();
            return;
        }

        while (!HasEnough && _parser.TryNext(ref bytes)) TakeEvent();
        if (_parser.IsTooLong) Fail("an event of the stream is longer than 1 MiB");
    }

    /// <summary>The time of the request is over. True if the stream was to be read for so long.</summary>
    public bool TryEndAtDeadline()
    {
        if (!HasBegun || _spec.Duration is null) return false;
        HasEnough = true;
        return true;
    }

    /// <summary>The response has ended, by the server's wish or by ours.</summary>
    public void TakeEnd()
    {
        if (!HasBegun || HasEnough) return;
        if (_parser.TryEnd()) TakeEvent();
        if (HasEnough) return;
        if (_spec.Until is not null) Fail("the stream ended before the awaited event");
        else if (_spec.Events is { } count)
            Fail($"the stream ended before event {ResponseWords.Text(count)}");
    }

    /// <summary>What the rules of the step look at; null if that is the whole body.</summary>
    /// <param name="body">All that has come.</param>
    public StreamEvents? EventsIn(ReadOnlySpan<byte> body)
    {
        if (!HasBegun || _spec.Format == StreamFormat.Chunks) return null;
        if (_count > StreamEvents.CountMax)
            Fault ??= $"rules can look at {ResponseWords.Text(StreamEvents.CountMax)} events at most";
        return new StreamEvents(_spec.Format, body, (int)Math.Min(_count, StreamEvents.CountMax));
    }

    private static bool IsEventStream(ReadOnlySpan<byte> headers)
    {
        if (!HeaderLines.TryNext(ref headers, "Content-Type", out var type)) return false;
        if (type.IndexOf((byte)';') is >= 0 and var end) type = type[..end];
        return Ascii.EqualsIgnoreCase(type.Trim(" \t"u8), StreamSpec.ContentType);
    }

    private static bool IsPacked(ReadOnlySpan<byte> headers) =>
        HeaderLines.TryNext(ref headers, "Content-Encoding", out var coding) && !coding.IsEmpty
        && !Ascii.EqualsIgnoreCase(coding, "identity"u8) && !Ascii.EqualsIgnoreCase(coding, "none"u8);

    private void TakeEvent()
    {
        Count();
        HasEnough |= _spec.Until is not null
            && listener.IsAwaited(ResponseView.OfEvent(_parser.Type, _parser.Data));
    }

    private void Count()
    {
        listener.OnEvent();
        HasEnough = ++_count == _spec.Events;
    }

    private void Fail(string fault) => (Fault, HasEnough) = (fault, true);
}

/// <summary>The user whose step reads a stream.</summary>
public interface IStreamListener
{
    /// <summary>An event has just come.</summary>
    void OnEvent();

    /// <summary>Whether the stream ends with this event.</summary>
    bool IsAwaited(in ResponseView one);
}
