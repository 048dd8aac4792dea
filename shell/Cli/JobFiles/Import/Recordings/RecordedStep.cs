using System.Text.Json.Nodes;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>A step of the job, and what it was made of.</summary>
internal sealed class RecordedStep(HarExchange exchange, JsonObject json)
{
    public HarExchange Exchange => exchange;

    public JsonObject Json => json;

    /// <summary>The steps that send the messages of its WebSocket.</summary>
    public List<JsonObject> Messages { get; init; } = [];

    /// <summary>What styles and scripts have loaded after it.</summary>
    public List<RecordedUrl> Assets { get; } = [];

    /// <summary>The steps whose values it sends.</summary>
    public HashSet<RecordedStep> Sources { get; } = [];

    public bool Writes => exchange.First.Writes || exchange.First.IsLostPost;

    /// <summary>Null if it is no page, or the recording lacks its body.</summary>
    public RecordedPage? Page => field ??=
        exchange.Last is { IsPage: true, Body: not "" and var html } ? new RecordedPage(html) : null;

    /// <summary>The one that gets the pause after it.</summary>
    public JsonObject LastJson => Messages is [.., var message] ? message : json;

    /// <summary>The job does not run until its user has answered.</summary>
    public void Ask(string question) =>
        json["undecided"] = json["undecided"] is { } earlier ? $"{earlier}; {question}" : question;

    public override string ToString() => $"{new RecordedRequest(exchange.First.Method, exchange.First.Url!)}";
}
