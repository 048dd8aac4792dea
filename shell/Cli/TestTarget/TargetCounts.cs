using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;

namespace Hyperscale.Det.Shell.Cli.TestTarget;

/// <summary>Counts requests by name, such as a path. Names beyond the maximum are counted together.</summary>
internal sealed class TargetCounts(int namesMax, params string[] counters)
{
    private const string Others = "(others)";

    private static readonly JsonWriterOptions Readable = new() { Indented = true, NewLine = "\n" };

    private readonly ConcurrentDictionary<string, long[]> _counts = new(StringComparer.Ordinal);

    /// <param name="counter">Index of the counter.</param>
    public void Add(string name, int counter)
    {
        // Threads that come at the same time can add a few names more.
        if (!_counts.TryGetValue(name, out var counts))
        {
            var known = _counts.Count < namesMax ? name : Others;
            counts = _counts.GetOrAdd(known, _ => new long[counters.Length]);
        }

        Interlocked.Increment(ref counts[counter]);
    }

    /// <summary>An object with an object for each name, in the order of the names.</summary>
    public byte[] ToJson()
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Readable))
        {
            writer.WriteStartObject();
            foreach (var (name, counts) in _counts.OrderBy(pair => pair.Key, StringComparer.Ordinal))
            {
                writer.WriteStartObject(name);
                for (var i = 0; i < counters.Length; i++)
                    writer.WriteNumber(counters[i], Interlocked.Read(ref counts[i]));
                writer.WriteEndObject();
            }

            writer.WriteEndObject();
        }

        buffer.Write("\n"u8);
        return buffer.WrittenSpan.ToArray();
    }
}
