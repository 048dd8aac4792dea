using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Shell.Cli.Commands.Authoring;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.JobFiles.Import;
using Hyperscale.Det.Tests.Shell.Load.Generator;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>Converts a text, runs the job once through the load generator, and says what a target
/// got.</summary>
internal sealed partial class Replays(Func<ScriptedRequest, ScriptedResponse> script) : IDisposable
{
    public ScriptedTarget Target { get; } = new(script);

    /// <summary>Where the job and its files are.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("convert-").FullName;

    public void Dispose()
    {
        Target.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>What the target gets while something runs.</summary>
    public async Task<List<string>> WatchAsync(Func<Task> run)
    {
        var before = Target.Requests.Count;
        await run();
        return [.. Target.Requests.Skip(before).Select(Compared)];
    }

    public async Task<(List<string> Requests, IReadOnlyList<string> Notes)> ReplayAsync(string text)
    {
        var job = new ConvertedJob(new JobFolder(Folder, "job.yaml"));
        ConvertCommand.Convert(Encoding.UTF8.GetBytes(text), "input", new([], false), null, job);
        if (job.StepCount == 0) return ([], job.Notes);
        job.Folder.Write();
        var yaml = YamlWriter.Write(job.ToJson("job"), job.Notes);
        return (await WatchAsync(() => RunOnceAsync(yaml)), job.Notes);
    }

    private async Task RunOnceAsync(string yaml)
    {
        var text = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(yaml));
        Assert.True(text.Fault is null, $"{text.Fault}\n{yaml}");
        var json = JsonNode.Parse(text.Json.Span)!;
        var steps = json["workflows"]![0]!["steps"]!.AsArray();
        foreach (var step in steps) step!.AsObject().Remove("think");
        var faults = new List<JobFault>();
        var spec =
            JobSpecReader.Read(Encoding.UTF8.GetBytes(json.ToJsonString()), Target.Url, faults, [], []);
        Assert.True(spec is not null, $"{string.Join('\n', faults)}\n{yaml}");
        var order = Loads.Counted(Target.Url, runs: 1, vus: 1) with
        {
            Scenario = Encoding.UTF8.GetString(ScenarioText.Of(spec.Workflows[0].Scenario!)),
            FilesDirectory = Folder,
        };
        Assert.Equal("", Loads.Errors(await Loads.RunAsync(order)));
    }

    // Without what means the same to every server: the order of different headers and of cookies, the case
    // of names and of percent escapes, the boundary, and how the body's length is announced.
    private static string Compared(ScriptedRequest request)
    {
        var text = request.Text;
        if (Boundary().Match(text) is { Success: true } boundary)
            text = text.Replace(boundary.Groups[1].Value, "BOUNDARY");
        var parts = text.Split("\r\n\r\n", 2);
        var lines = parts[0].Split("\r\n");
        var headers =
            from line in lines.Skip(1)
            let name = line.Split(':')[0].ToLowerInvariant()
            where name is not ("content-length" or "expect")
            orderby name
            select $"{name}: {Compared(name, line[(name.Length + 1)..].Trim(' ', '\t'))}";
        var first = Escape().Replace(lines[0], escape => escape.Value.ToUpperInvariant());
        return string.Join('\n', [first, .. headers, "", parts[1]]);
    }

    private static string Compared(string header, string value) => header switch
    {
        "cookie" => string.Join("; ", value.Split(';', StringSplitOptions.TrimEntries).Order()),
        // These two depend on how curl was built.
        "user-agent" when value.StartsWith("curl/", StringComparison.Ordinal) => "curl",
        "accept-encoding" when value.StartsWith("deflate, gzip", StringComparison.Ordinal) => "curl's",
        // A job that reads responses does not ask for zstd.
        "accept-encoding" => value.Replace(", zstd", "", StringComparison.Ordinal),
        _ => value,
    };

    [GeneratedRegex(@"boundary=(--[-\w]+)\r\n")]
    private static partial Regex Boundary();

    [GeneratedRegex("%[0-9a-f]{2}", RegexOptions.IgnoreCase)]
    private static partial Regex Escape();
}
