using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>A job file that is made from requests of another program.</summary>
internal sealed class ConvertedJob(JobFolder folder)
{
    private const int NotesMax = 200;
    private const int SecondsMin = 30;

    private readonly JsonArray _steps = [];
    private readonly List<string> _notes = [];
    private readonly SortedSet<string> _targets = new(StringComparer.Ordinal);
    private JsonObject? _connections;
    private string? _ownTarget;
    private int _furtherNotes;
    private int _bodyBytes;

    public JobFolder Folder => folder;

    /// <summary>Requests to it go to <c>${TARGET}</c>; null for none.</summary>
    public string? TargetHost { get; set; }

    /// <summary>How long one run through the steps took when it was recorded.</summary>
    public TimeSpan RunTime { get; set; }

    /// <summary>What could not be converted, and what to look at.</summary>
    public IReadOnlyList<string> Notes => [.. _notes, .. LastNotes()];

    /// <summary>Whether a step has the usual timeout, although its command had no time limit.</summary>
    public bool HasNewTimeout { get; set; }

    /// <summary>What holds for nearly every job, so that it is told only in the job file.</summary>
    public IReadOnlyList<string> Remarks => HasNewTimeout
        ? ["curl has no timeout without -m, but a request of the job fails after "
            + $"{JobDefaults.RequestTimeout}; for a slower server, set timeout in the step"]
        : [];

    public int StepCount => _steps.Count;

    /// <summary>Whether a request of the input, or the data of its body, is not in the job.</summary>
    public bool HasLoss { get; private set; }

    public JsonObject Variables { get; } = [];

    /// <summary>The steps, with those of each group in its place.</summary>
    public static List<JsonObject> ListRequests(JsonArray steps) =>
    [
        .. steps.OfType<JsonObject>()
            .SelectMany(step => step["steps"] is JsonArray inner ? ListRequests(inner) : [step]),
    ];

    /// <summary>Notes something that the user wants sent, and the job does not have.</summary>
    public void NoteLoss(string note)
    {
        HasLoss = true;
        Note(note);
    }

    public void Note(string note)
    {
        note = RawText.Mended(note);
        if (_notes.Contains(note)) return;
        if (_notes.Count < NotesMax) _notes.Add(note);
        else _furtherNotes++;
    }

    /// <summary>Sets <c>version</c>, <c>tls</c> and <c>proxy</c>, which all steps share.</summary>
    public void Connect(JsonObject settings)
    {
        if (_connections is not null && !JsonNode.DeepEquals(_connections, settings))
            Note("the commands differ in HTTP version, proxy or TLS options; all steps share those in http");
        _connections ??= [];
        foreach (var (name, value) in settings) _connections[name] ??= value!.DeepClone();
    }

    public void Add(JsonObject step) => _steps.Add((JsonNode)step);

    /// <summary>How a step's URL begins.</summary>
    public string StartOf(RecordedUrl url)
    {
        // Without --target, the job sends what was recorded.
        if (TargetHost is null && url.IsHttp) TargetHost = _ownTarget = url.Origin;
        if (!url.Has(TargetHost)) return url.Origin;
        _targets.Add(url.Origin);
        return "${TARGET}";
    }

    /// <summary>Whether the job file has room for a body; if so, the body takes it.</summary>
    public bool TryHold(string body)
    {
        // Escapes make it longer.
        var bytes = JsonValue.Create(body).ToJsonString(YamlWriter.Readable).Length * 3L / 2;
        if (body.Length > JobLimits.BodyLengthMax || _bodyBytes + bytes > JobLimits.SpecBytesMax / 2)
            return false;
        _bodyBytes += (int)bytes;
        return true;
    }

    /// <summary>What the job calls a file that the user has.</summary>
    public string Use(string path)
    {
        var name = folder.NameOf(path, out var isThere);
        if (!isThere)
            Note(name == JobFolder.BaseName(path)
                ? $"the job uses the file {name}; put it into the folder of the job file"
                : $"the job uses the file {path}; put it into the folder of the job file as {name}");
        return name;
    }

    /// <summary>The job: one user who repeats the steps for a while.</summary>
    public JsonObject ToJson(string name)
    {
        var workflow = new JsonObject
        {
            ["name"] = "main",
            ["kind"] = "http",
            ["vus"] = 1,
            // A shorter job would never reach the last steps.
            ["duration"] = $"{Math.Max(SecondsMin, (long)(RunTime.TotalSeconds * 1.5))}s",
        };
        var steps = _steps.DeepClone().AsArray();
        var requests = ListRequests(steps);
        if (requests.Exists(step => (step["extract"] ?? step["assets"]) is not null))
            AskForReadableBodies(requests);
        var shared = _connections?.DeepClone().AsObject() ?? [];
        if (TakeSharedHeaders(requests) is { Count: > 0 } headers) shared["headers"] = headers;
        if (shared.Count > 0) workflow["http"] = shared;
        workflow["steps"] = steps;
        var job = new JsonObject { ["name"] = name, ["workflows"] = new JsonArray(workflow) };
        if (Variables.Count > 0) job.Insert(1, "variables", Variables.DeepClone());
        if (_ownTarget is not null) job.Insert(1, "target", _ownTarget);
        return job;
    }

    private IEnumerable<string> LastNotes()
    {
        if (_furtherNotes > 0) yield return $"left out {Figures.Counted(_furtherNotes, "further note")}";
        if (_ownTarget is not null) yield break;
        if (_targets.Count > 0)
            yield return $"requests to {string.Join(" and ", _targets)} go to ${{TARGET}}: run the job with "
                + "--target URL";
        else if (TargetHost is not null && _steps.Count > 0)
            yield return $"no request goes to {TargetHost}, so the job does not use --target";
    }

    // The load generator cannot unpack zstd.
    private static void AskForReadableBodies(List<JsonObject> steps)
    {
        foreach (var headers in steps.Select(step => step["headers"]).OfType<JsonObject>())
        {
            var name = headers.Select(one => one.Key)
                .FirstOrDefault(key => RecordedRequest.Is(key, "Accept-Encoding"));
            if (name is null) continue;
            headers[name] = string.Join(", ", $"{headers[name]}".Split(',', StringSplitOptions.TrimEntries)
                .Where(coding => !coding.StartsWith("zstd", StringComparison.OrdinalIgnoreCase)));
        }
    }

    // Browsers repeat a dozen headers, which would hide what the steps do.
    private static JsonObject TakeSharedHeaders(List<JsonObject> steps)
    {
        var shared = new JsonObject();
        var requests = steps.Select(step => (step["webSocket"] ?? step).AsObject())
            .Where(request => request.ContainsKey("url")).ToList();
        if (requests.Count < 2 || requests[0]["headers"] is not JsonObject first) return shared;
        foreach (var (name, value) in first.ToList())
        {
            if (RecordedRequest.Is(name, "Content-Type")) continue;
            if (!requests.TrueForAll(other => JsonNode.DeepEquals(other["headers"]?[name], value))) continue;
            requests.ForEach(request => request["headers"]!.AsObject().Remove(name));
            shared[name] = value;
        }

        foreach (var request in requests)
            if (request["headers"] is JsonObject { Count: 0 }) request.Remove("headers");
        return shared;
    }
}
