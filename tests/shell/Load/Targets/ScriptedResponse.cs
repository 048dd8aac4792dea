using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Tests.Shell.Load.Targets;

/// <summary>A request as its bytes were, read one to one as characters.</summary>
/// <param name="Number">From 1, in the order in which requests arrived.</param>
/// <param name="Connection">From 1, in the order in which connections were accepted.</param>
/// <param name="Text">Request line, headers and body.</param>
public sealed record ScriptedRequest(int Number, int Connection, string Text)
{
    public string Line => Text[..Text.IndexOf('\r', StringComparison.Ordinal)];

    public static bool IsWhole(string text)
    {
        var head = text.IndexOf("\r\n\r\n", StringComparison.Ordinal);
        if (head < 0) return false;
        const string Name = "\r\nContent-Length: ";
        var at = text.IndexOf(Name, 0, head + 2, StringComparison.OrdinalIgnoreCase);
        if (at < 0) return true;
        var digits = text[(at + Name.Length)..text.IndexOf('\r', at + Name.Length)];
        return text.Length >= head + 4 + int.Parse(digits, CultureInfo.InvariantCulture);
    }
}

/// <summary>What a <see cref="ScriptedTarget"/> does with a request.</summary>
/// <param name="Pieces">Sent one after another, each in a segment of its own.</param>
public sealed record ScriptedResponse(params IReadOnlyList<string> Pieces)
{
    /// <summary>Closes the connection instead of answering.</summary>
    public static ScriptedResponse None { get; } = new() { ClosesAfter = TimeSpan.Zero };

    /// <summary>Status 200 with the body "ok".</summary>
    public static ScriptedResponse Ok { get; } = Status(200);

    /// <summary>The same, and says that the connection ends with it.</summary>
    public static ScriptedResponse OkAndClose { get; } =
        new("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok")
        {
            ClosesAfter = TimeSpan.Zero,
        };

    /// <summary>Before the first piece.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Between two pieces.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>Closes the connection when no further request has begun by then; null keeps it.</summary>
    public TimeSpan? ClosesAfter { get; init; }

    public static ScriptedResponse Status(int status, string body = "ok") =>
        new($"HTTP/1.1 {status} Scripted\r\nContent-Length: {body.Length}\r\n\r\n{body}");

    /// <summary>Status 200 with a body in chunks, each in a segment of its own.</summary>
    public static ScriptedResponse Chunked(params IEnumerable<string> chunks) => new(
    [
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
        .. chunks.Select(chunk => $"{Encoding.Latin1.GetByteCount(chunk):x}\r\n{chunk}\r\n"),
        "0\r\n\r\n",
    ]);

    /// <summary>The same bytes, cut into pieces of one length.</summary>
    public ScriptedResponse Split(int length) => this with
    {
        Pieces = [.. string.Concat(Pieces).Chunk(length).Select(piece => new string(piece))],
    };
}
