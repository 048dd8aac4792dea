using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>A job file as the manual explains it. It understands what <see cref="JobWriter"/> writes.
/// </summary>
internal sealed partial class JobScript
{
    private static readonly string[] OnceNames = ["before", "after"];

    public JobScript(LoadJob job)
    {
        Json = JsonNode.Parse(job.Text.Replace("${TARGET}", JobWriter.Target, StringComparison.Ordinal))!;
        Files = job.Files;
        WrittenOut.Apply(Json, Files);
        foreach (var (name, variable) in Json["variables"]?.AsObject() ?? [])
        {
            if ((variable is JsonObject ? variable["value"] : variable) is { } value)
                Constants[name] = value.ToString();
            else Sources[name] = new ValueSource(name, variable!.AsObject(), []);
        }

        foreach (var (name, data) in Json["data"]?.AsObject() ?? [])
        {
            var file = (string)(data is JsonObject ? data["file"] : data)!;
            Sources[name] = new ValueSource(name, data as JsonObject ?? [], Rows(file, Files[file]));
        }

        Workflows = [.. Json["workflows"]!.AsArray().Select(workflow => new WorkflowScript(this, workflow!))];
        foreach (var name in OnceNames.Where(name => Json[name] is not null))
            Workflows.Add(new WorkflowScript(
                this, new JsonObject { ["name"] = name, ["steps"] = Json[name]!.DeepClone() }));
    }

    public JsonNode Json { get; }

    public IReadOnlyDictionary<string, string> Files { get; }

    public Dictionary<string, string> Constants { get; } = [];

    /// <summary>The variables that are drawn, and the data files.</summary>
    public SortedDictionary<string, ValueSource> Sources { get; } = new(StringComparer.Ordinal);

    /// <summary>Also <c>before</c> and <c>after</c>.</summary>
    public List<WorkflowScript> Workflows { get; }

    /// <summary>Null for a field that is not there.</summary>
    public static Duration? DurationOf(JsonNode? field) => field is null
        ? null
        : Duration.FromMilliseconds((long)DurationPart().Matches(field.ToString()).Sum(part =>
            decimal.Parse(part.Groups[1].Value, CultureInfo.InvariantCulture) * part.Groups[2].Value switch
            {
                "ms" => 1,
                "m" => 60_000,
                "h" => 3_600_000,
                "d" => 86_400_000,
                "w" => 604_800_000,
                _ => 1000,
            }));

    private static List<Dictionary<string, string>> Rows(string file, string text)
    {
        if (file.EndsWith(".jsonl", StringComparison.Ordinal))
            return
            [
                .. text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(line => JsonNode.Parse(line)!.AsObject())
                    .Select(row => row.ToDictionary(field => field.Key, field => field.Value!.ToString())),
            ];
        var lines = Csv.Read(text, file.EndsWith(".tsv", StringComparison.Ordinal) ? '\t' : ',');
        return [.. lines.Skip(1).Select(line => lines[0].Zip(line).ToDictionary())];
    }

    [GeneratedRegex("(-?[0-9.]+)([a-z]*)")]
    private static partial Regex DurationPart();
}

/// <summary>A variable that is drawn, or a data file.</summary>
/// <param name="Rows">None for a variable.</param>
internal sealed record ValueSource(string Name, JsonObject Json, List<Dictionary<string, string>> Rows)
{
    public bool IsData => Rows.Count > 0;

    public string? Pick => IsData ? (string?)Json["pick"] ?? "inOrder" : null;

    public bool Has(string field) => Json[field] is not null;

    /// <summary>Whether a text names it, alone or in a formula.</summary>
    public bool IsIn(string text) =>
        Regex.IsMatch(text, @"\$\{[^}]*(?<![\w'.])" + Name + (IsData ? @"\." : @"(?![\w'(.])"));
}
