using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>One line of a node's log, as text or as JSON.</summary>
/// <param name="Node">Null if the line is about the whole process.</param>
/// <param name="Stack">An exception with its stack trace; null for none.</param>
internal sealed record LogLine(string Level, string Message, string? Node = null, string? Stack = null)
{
    public const string Variable = "HYPERSCALE_LOG_FORMAT";

    // People read and search these lines too, and the default would escape every apostrophe.
    private static readonly JsonSerializerOptions Readable =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static bool IsJson => Format == "json";

    /// <summary>What is wrong with the variable; null if nothing is.</summary>
    public static string? Fault =>
        Format is "" or "text" or "json" ? null : $"{Variable} is '{Format}'; use text or json";

    private static string Format =>
        Environment.GetEnvironmentVariable(Variable)?.Trim().ToLowerInvariant() ?? "";

    private static string Now =>
        DateTimeOffset.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public string AsText() => $"{Now} {Level} {Figures.Clean(Message)}{(Stack is null ? "" : $"\n{Stack}")}";

    public string AsJson()
    {
        var line = new JsonObject { ["time"] = Now, ["level"] = Level, ["message"] = Figures.Clean(Message) };
        if (Node is not null) line["node"] = Node;
        if (Stack is not null) line["stack"] = Stack;
        return line.ToJsonString(Readable);
    }
}
