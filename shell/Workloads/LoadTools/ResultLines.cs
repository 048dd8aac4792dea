using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads our own format of results: JSON objects, one a line, that add up.</summary>
internal sealed class ResultLines : ResultReader
{
    private int _line;

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        _line++;
        if (line.Trim(" \t\r"u8).IsEmpty) return true;
        try
        {
            if (JsonSerializer.Deserialize(line, ResultLinesJson.Default.ResultLine) is { } read)
            {
                if (FaultOf(read) is { } fault) results.Refuse($"line {_line} {fault}");
                else Add(read, results);
            }
        }
        catch (JsonException e)
        {
            results.Refuse($"line {_line} is not a line of results: {e.Message}");
        }

        return true;
    }

    private static string? FaultOf(ResultLine line)
    {
        if (line.Requests < 0 || line.Bytes < 0 || line.Errors?.Values.Any(count => count < 0) == true)
            return "has a negative number";
        return Latencies(line.LatenciesMs).Concat(Latencies(line.FailedMs)).Any(l => l is null)
            ? "has a latency that is neither a number of milliseconds nor [milliseconds, count]"
            : null;
    }

    private static void Add(ResultLine line, ToolResults results)
    {
        var output = new OwnOutput(
            line.Requests,
            [.. (line.Errors ?? []).Select(error => (error.Key, error.Value))],
            Answered: [.. Latencies(line.LatenciesMs).Select(latency => latency!.Value)],
            Failed: [.. Latencies(line.FailedMs).Select(latency => latency!.Value)]);
        output.AddTo(results);
        results.AddBytes(line.Bytes);
    }

    private static IEnumerable<(double Milliseconds, long Count)?> Latencies(
        IReadOnlyList<JsonElement>? list) =>
        (list ?? []).Select(item => item.ValueKind switch
        {
            JsonValueKind.Number => Pair(item.GetDouble(), 1),
            JsonValueKind.Array when item.GetArrayLength() == 2 && item[0].ValueKind == JsonValueKind.Number
                && item[1].ValueKind == JsonValueKind.Number && item[1].TryGetInt64(out var count) =>
                Pair(item[0].GetDouble(), count),
            _ => null,
        });

    private static (double Milliseconds, long Count)? Pair(double milliseconds, long count) =>
        milliseconds >= 0 && count is >= 0 and <= JobLimits.CountMax ? (milliseconds, count) : null;
}

/// <param name="Requests">Null for as many as there are latencies and errors.</param>
internal sealed record ResultLine(
    long? Requests = null,
    Dictionary<string, long>? Errors = null,
    long Bytes = 0,
    IReadOnlyList<JsonElement>? LatenciesMs = null,
    IReadOnlyList<JsonElement>? FailedMs = null);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(ResultLine))]
internal sealed partial class ResultLinesJson : JsonSerializerContext;
