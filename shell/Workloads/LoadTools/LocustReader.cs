using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Tools;
using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads what <c>Scripts/locust_results.py</c> writes: a line of JSON for requests, checks and
/// users, and the lines of <see cref="OwnScriptReader"/> for all else.</summary>
/// <param name="isShared">Whether several workers share the users.</param>
internal sealed class LocustReader(bool isShared) : ResultReader
{
    private const string CheckName = "catch_response";
    private const int YoungMillisecondsMax = 1000;

    private readonly OwnScriptReader _others = new(null, isShared);

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        if (!line.StartsWith("{"u8)) return _others.Read(line, results);
        try
        {
            Add(JsonSerializer.Deserialize(line, LocustJson.Default.LocustLine)!, results);
        }
        catch (JsonException e)
        {
            results.Refuse($"a line of its results is broken: {e.Message}");
        }

        return true;
    }

    private static void AddTask(LocustLine line, string request, WallTime at, ScriptUsers users)
    {
        var task = line.Task ?? "";
        if (line.OpenMs is { } open)
            users.SeeOpenRequest(NamedCounts.Own(request), at, ToolResults.Time(open));
        else if (line is { IsCut: true, TaskMs: { } age })
            users.SeeOpenIteration(task, at, ToolResults.Time(age), ToolResults.Time(line.SilentMs));
        else if (line.TaskMs is { } length)
            users.SeeIteration(task, at, ToolResults.Time(length), line.Count);
    }

    private static void Add(LocustLine line, ToolResults results)
    {
        if (line.Users is { } users)
        {
            results.Details?.SeeLoad(line.At, line.At);
            results.SeeUsers(line.At, users, line.Wanted);
        }

        var (name, bytes) = (results.RowOf(line.Name ?? ""), line.Bytes);
        if (results.Details is { } details) AddTask(line, name, details.WallOf(line.At), results.Facts.Users);
        // The end always cuts off some young requests.
        if (line.OpenMs > YoungMillisecondsMax)
            results.Note("a request was open at the end, and is not in the result", 1);
        var origin = results.OriginOf(line.Origin);
        foreach (var milliseconds in line.Ms ?? [])
        {
            results.Add(new ToolRequest(name, line.At, line.Error, milliseconds, bytes)
            {
                Origin = origin,
                IsRedirected = line.IsRedirected,
                IsFollowed = line.IsFollowed,
            });
            bytes = 0;
        }

        if (line.Passed > 0) results.AddCheck(name, CheckName, isPassed: true, line.Passed);
        if (line.Failed > 0) results.AddCheck(name, CheckName, isPassed: false, line.Failed);
    }
}

/// <param name="At">Milliseconds since 1970.</param>
/// <param name="Bytes">Of all these requests.</param>
/// <param name="Ms">One entry for each request; null if it has no latency.</param>
/// <param name="Wanted">How many users the script wants; null while they start.</param>
/// <param name="IsCut">Whether the end has cut a user off, after <paramref name="OpenMs"/> in a request and
/// <paramref name="TaskMs"/> in a task.</param>
/// <param name="Count">Otherwise, how many tasks of this name and length have ended.</param>
/// <param name="SilentMs">For a cut-off user whose client hides its requests, the time since its last one.
/// </param>
internal sealed record LocustLine(
    double At = 0,
    string? Name = null,
    string? Error = null,
    long Bytes = 0,
    IReadOnlyList<double?>? Ms = null,
    long Passed = 0,
    long Failed = 0,
    long? Users = null,
    long? Wanted = null,
    bool IsCut = false,
    double? OpenMs = null,
    string? Task = null,
    double? TaskMs = null,
    long Count = 0,
    double SilentMs = 0,
    string? Origin = null,
    bool IsRedirected = false,
    bool IsFollowed = false);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LocustLine))]
internal sealed partial class LocustJson : JsonSerializerContext;
