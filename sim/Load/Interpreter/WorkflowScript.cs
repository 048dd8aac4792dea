using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>One workflow of a job file, with the defaults that the manual gives.</summary>
internal sealed class WorkflowScript
{
    public WorkflowScript(JobScript job, JsonNode json)
    {
        (Job, Json, Name) = (job, json, (string)json["name"]!);
        var http = json["http"]?.AsObject() ?? [];
        HasSteps = json["steps"] is not null;
        Shared = HasSteps ? http : [];
        Steps = HasSteps ? Listed(json["steps"]) : [http];
        Setup = Listed(json["setup"]);
        SetupNames = [.. Flat(Setup).Select(NameOf)];
        var urls = Flat([.. Setup, .. Steps]).Select(step => (string?)(step["webSocket"] ?? step)["url"]);
        Hosts = [.. urls.OfType<string>().Select(url => url.Split('/', '$')[2])];
        NamesUsers = http["headers"]?[JobHeaders.User] is not null;
        HasProxy = http["proxy"] is not null;
        IsHttp2 = (string?)http["version"] == "2";
        KeepsAlive = Setup.Count > 0 || json["pace"] is not null
            || Flat(Steps).Any(step => step["think"] is not null);
        var lasting = $"{json["setup"]}{Shared["auth"]}{Shared["headers"]?["Authorization"]}";
        Lasting =
        [
            .. job.Sources.Values.Where(
                source => Setup.Count > 0 && !source.Has("time") && source.IsIn(lasting))
                .Select(source => source.Name),
        ];
    }

    public JobScript Job { get; }

    public JsonNode Json { get; }

    public string Name { get; }

    public bool IsOnce => Name is "before" or "after";

    public bool HasSteps { get; }

    /// <summary>What all its steps share.</summary>
    public JsonObject Shared { get; }

    /// <summary>Without <c>steps</c>, its one request.</summary>
    public List<JsonObject> Steps { get; }

    public List<JsonObject> Setup { get; }

    public HashSet<string> SetupNames { get; }

    /// <summary>Those in the URLs of its steps.</summary>
    public HashSet<string> Hosts { get; }

    public bool NamesUsers { get; }

    public bool HasProxy { get; }

    public bool IsHttp2 { get; }

    /// <summary>Whether its requests have <c>Connection: keep-alive</c>.</summary>
    public bool KeepsAlive { get; }

    /// <summary>The variables and data files of which each user has one value for the whole load.</summary>
    public HashSet<string> Lasting { get; }

    /// <summary>Whether every run begins with the same request.</summary>
    public bool ShowsEachRun => (Steps[0]["if"] ?? Steps[0]["choose"]) is null;

    public bool HasRate => (Json["rate"] ?? Json["stages"]?[0]!["rate"]) is not null;

    /// <summary>Its highest <c>vus</c> or <c>rate</c>.</summary>
    public decimal Peak =>
        Listed(Json["stages"]).Append(Json).Max(one => (decimal?)(one["vus"] ?? one["rate"]) ?? 0);

    /// <summary>The least time that its load lasts, unless its iterations end it.</summary>
    public Duration LengthMin => Length ?? Duration.FromMinutes(10);

    /// <summary>Null if it has the default of a workflow with iterations.</summary>
    public Duration? Length => Json["stages"] is JsonArray stages
        ? stages.Aggregate(
            Duration.Zero, (sum, stage) => sum + JobScript.DurationOf(stage!["duration"])!.Value)
        : JobScript.DurationOf(Json["duration"]);

    /// <summary>Empty for the request of a workflow without steps.</summary>
    public static string NameOf(JsonObject step) => (string?)step["name"] ?? "";

    public static List<JsonObject> Listed(JsonNode? steps) =>
        [.. (steps?.AsArray() ?? []).Cast<JsonObject>()];

    /// <summary>The steps, with those of all lists in place of a <c>choose</c> or a loop.</summary>
    public static IEnumerable<JsonObject> Flat(IEnumerable<JsonObject> steps) => steps.SelectMany(step =>
        step["choose"] is JsonArray lists ? lists.SelectMany(list => Flat(Listed(list!["steps"])))
        : step["steps"] is { } looped ? Flat(Listed(looped))
        : [step]);

    public static (Duration Least, Duration Most) ThinkOf(JsonObject step, UserValues? values = null)
    {
        if (step["think"] is JsonArray range)
            return (JobScript.DurationOf(range[0])!.Value, JobScript.DurationOf(range[1])!.Value);
        var written = $"{step["think"]}";
        var pause = JobScript.DurationOf(written is ['$', ..] ? values?.Fill(written) : written) ?? default;
        return (pause, pause);
    }

    /// <summary>A field of a request, or else the shared one.</summary>
    public JsonNode? Field(JsonObject request, string name) => request[name] ?? Shared[name];

    public Duration TimeoutOf(JsonObject request) => JobScript.DurationOf(Field(request, "timeout"))
        ?? Duration.Shorter(
            Duration.FromSeconds(10), JobScript.DurationOf(Json["timeout"]) ?? Duration.FromSeconds(10));
}
