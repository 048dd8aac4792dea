using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>A step of the job, and what it was made of.</summary>
internal sealed class RecordedStep(HarExchange exchange, JsonObject json)
{
    public HarExchange Exchange => exchange;

    public JsonObject Json => json;

    /// <summary>The steps for the messages of a WebSocket that the browser has sent after it.</summary>
    public List<JsonObject> Messages { get; } = [];

    /// <summary>What styles and scripts have loaded after it.</summary>
    public List<RecordedUrl> Assets { get; } = [];

    /// <summary>The steps whose values it sends.</summary>
    public HashSet<RecordedStep> Sources { get; } = [];

    public bool Writes { get; } = exchange.First.Writes || exchange.First.IsLostPost;

    /// <summary>Whether it opens a WebSocket over which the job sends something.</summary>
    public bool HasMessages { get; set; }

    /// <summary>Older applications change items with links, which lead back to the list.</summary>
    public bool MayChange => Writes || HasMessages || ValueShapes.TellsRemoval(exchange.First.Url!.Target)
        || (exchange.Entries.Count > 1 && exchange.First.Url!.Query is not null);

    public bool Removes { get; } = exchange.First.Method == "DELETE"
        || ValueShapes.TellsRemoval(exchange.First.Url!.Target + " " + exchange.First.Sent);

    /// <summary>Whether its response is about an item of the job: it opens the form for a new one, or its
    /// URL has the id of one.</summary>
    public bool IsAboutOwn { get => field || ValueShapes.TellsNew(exchange.Last.Url!.Path); set; }

    /// <summary>Whether its URL has the id of an item that the job does not make.</summary>
    public bool IsAboutOthers { get; set; }

    /// <summary>The word at the end of its redirect, if the server has made that of what the user typed.
    /// </summary>
    public string? Slug { get; } = FindSlug(exchange);

    /// <summary>A step with the body that this one has in a file; null without such a body.</summary>
    public JsonObject? Filed => json.ContainsKey("bodyFile") && Writes
        ? new() { ["body"] = RequestParts.Literal(exchange.First.Sent) }
        : null;

    /// <summary>Null if it is no page, or the recording lacks its body.</summary>
    public RecordedPage? Page => field ??=
        exchange.Last is { IsPage: true, Body: not "" and var html } ? new RecordedPage(html) : null;

    /// <summary>The job does not run until its user has answered.</summary>
    public static void Ask(JsonObject step, string question) =>
        step["undecided"] = step["undecided"] is { } earlier ? $"{earlier}; {question}" : question;

    public override string ToString() => $"{new RecordedRequest(exchange.First.Method, exchange.First.Url!)}";

    private static string? FindSlug(HarExchange exchange)
    {
        if (exchange.Entries.Count == 1 || exchange.First is { Writes: false, IsLostPost: false })
            return null;

        var segments = exchange.Last.Url!.Path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (segments is not [.., _, var last]) return null;

        var firstWord = Regex.Escape(last.Split('-')[0]);
        return Regex.IsMatch(exchange.First.Sent, $@"(?i)(=|\r\n|"":"")({firstWord})\b") ? last : null;
    }
}
