using System.Collections.Concurrent;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Sockets;

namespace Hyperscale.Det.Shell.Generator.Meters;

/// <summary>Looks at single requests of one loop: at the first failures of each step and kind, or at every
/// request for <c>hyperscale try</c>.</summary>
/// <param name="steps">None for a load of one request.</param>
/// <param name="onEach">Null unless somebody wants every request.</param>
/// <param name="secrets">Of the job; null for none.</param>
internal sealed class RequestWatch(
    IReadOnlyList<StepSpec> steps, Action<SeenRequest>? onEach = null, SecretMask? secrets = null)
{
    // Masking makes a text shorter, and a sample should still be full.
    private const int SampleLengthMax = 2 * FailureSample.TextLengthMax;
    private const int ShownLengthMax = 1024 * 1024;

    // A sample does not show the body of the request, and looks only at its beginning.
    private const int SentBytesMax = 16 * 1024;

    // Only the loop uses it.
    private readonly Dictionary<(int Step, string Error), int> _counts = [];

    // To mask takes time, so the thread that reports does it.
    private readonly ConcurrentQueue<(SeenRequest, Duration)> _unmasked = new();
    private IReadOnlyList<FailureSample> _samples = [];

    /// <summary>Whether it wants requests that succeed too.</summary>
    public bool WantsAll => onEach is not null;

    /// <summary>Characters of a body that it needs.</summary>
    public int TextLengthMax => WantsAll ? ShownLengthMax : SampleLengthMax;

    /// <summary>The request that a connection got.</summary>
    public static SeenRequest WithRequest(SeenRequest seen, Origin origin, ReadOnlySpan<byte> bytes)
    {
        var end = bytes.IndexOf("\r\n\r\n"u8);
        var lines = Encoding.UTF8.GetString(bytes[..end]).Split("\r\n");
        var (words, headers) = (lines[0].Split(' '), lines[1..]);
        var server = origin.Host.Contains(':', StringComparison.Ordinal) ? $"[{origin.Host}]" : origin.Host;
        var host = headers.First(line => line.StartsWith("Host:", StringComparison.OrdinalIgnoreCase));
        return seen with
        {
            Method = words[0],
            Url = $"{(origin.IsTls ? "https" : "http")}://{host[5..].Trim()}{words[1]}",
            Server = $"{server}:{origin.Port}",
            RequestHeaders = headers,
            RequestBody = bytes[(end + 4)..].ToArray(),
        };
    }

    /// <param name="error">Null for a request that succeeded.</param>
    public bool Wants(int step, string? error) => WantsAll
        || (error is not null && (_counts.TryGetValue((step, error), out var count)
            ? count < FailureSample.OfKindMax
            : _counts.Count < FailureSample.CountMax));

    public SeenRequest WithAnswer(SeenRequest seen, int status, long bytes, AnswerCapture answer) => seen with
    {
        Status = status,
        Headers = Encoding.UTF8.GetString(answer.Headers).Split('\n', StringSplitOptions.RemoveEmptyEntries),
        Body = answer.BodyText(TextLengthMax),
        BodyBytes = bytes,
    };

    /// <param name="after">Since the load began.</param>
    public void Take(SeenRequest seen, Duration after)
    {
        onEach?.Invoke(secrets?.Of(seen, int.MaxValue) ?? seen);
        if (seen.Error is not { } error) return;
        _counts[(seen.Step, error)] = _counts.GetValueOrDefault((seen.Step, error)) + 1;
        _unmasked.Enqueue((seen, after));
    }

    /// <summary>The samples so far; from one thread at a time.</summary>
    public IReadOnlyList<FailureSample> Samples()
    {
        while (_unmasked.TryDequeue(out var next))
        {
            var (seen, after) = next;
            var name = steps.Count == 0 ? "" : steps[seen.Step].Name;
            var sample = (secrets?.Of(seen, SentBytesMax) ?? seen).ToSample(name, after);
            _samples = FailureSample.Merge(_samples, [sample]);
        }

        return _samples;
    }
}
