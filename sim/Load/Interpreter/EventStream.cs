using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Reads a response as events.</summary>
internal static class EventStream
{
    public static string FormatOf(JsonNode stream) => (string?)(stream as JsonObject)?["format"] ?? "events";

    /// <summary>The events that end in a piece. The site begins each piece with a new event or line.
    /// </summary>
    public static IEnumerable<Passage> Read(SitePiece piece, string format)
    {
        var lines = Encoding.UTF8.GetString(piece.Bytes).ReplaceLineEndings("\n");
        if (format != "events")
            return lines.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => new Passage(line, "message"));
        return lines.Split("\n\n").Select(block => block.Split('\n').Select(line => line.Split(": ", 2)))
            .Select(fields => fields.ToLookup(field => field[0], field => field[^1]))
            .Where(fields => fields.Contains("data"))
            .Select(fields =>
                new Passage(string.Join('\n', fields["data"]), fields["event"].LastOrDefault("message")));
    }
}
