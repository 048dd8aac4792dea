namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>The events of a stream that has ended, for checks and extracts.</summary>
public sealed class StreamEvents
{
    /// <summary>Rules can look at so many events.</summary>
    public const int CountMax = 100_000;

    private readonly List<(string Type, byte[] Data)> _events = [];

    /// <param name="count">How many events the step took. More may have come with the last one.</param>
    public StreamEvents(StreamFormat format, ReadOnlySpan<byte> body, int count)
    {
        var parser = new EventParser();
        parser.Begin(format);
        while (_events.Count < count && (parser.TryNext(ref body) || parser.TryEnd()))
            _events.Add((parser.Type, parser.Data.ToArray()));
    }

    public int Count => _events.Count;

    public string TypeOf(int number) => _events[number].Type;

    public ReadOnlySpan<byte> DataOf(int number) => _events[number].Data;
}
