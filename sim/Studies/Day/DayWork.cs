using System.Globalization;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Studies.Day;

internal enum WorkKind : byte
{
    /// <summary>The steps of a generated job file.</summary>
    Flow,

    /// <summary>Such steps, with more load than their target can take.</summary>
    Stress,

    /// <summary>A k6 script that sends such steps. It gets its host and its build from variables.</summary>
    Script,

    /// <summary>Thousands of users who follow redirects over three hosts.</summary>
    Crowd,

    /// <summary>A command that makes no load.</summary>
    Command,
}

/// <summary>A job file that a team submits again and again, each time for another build.</summary>
internal sealed class DayWork
{
    public const int CrowdUsers = 12_000;

    private const string BuildHeader = "X-Build";
    private const string Build = "BUILD-NUMBER";
    private const int WorkflowsMax = 2;

    private static readonly string[] LoadFields =
    [
        "vus", "rate", "stages", "iterations", "ramp", "pace", "maxVus", "warmUp", "timeout", "workers",
        "dependsOn", "pause",
    ];

    private readonly string _file;

    public DayWork(int number, WorkKind kind, DayTarget target, Rng rng)
    {
        (Number, Kind, Target) = (number, kind, target);
        Length = Duration.FromSeconds(kind == WorkKind.Stress ? 90 : rng.Between(90, 420));
        SloMs = kind is WorkKind.Flow or WorkKind.Script or WorkKind.Stress && rng.Chance(1, 2) ? 200 : null;
        // The generator's hosts become those of this target.
        _file = JobWriter.Text(DrawFile(rng))
            .Replace(".test", $"{target.Number}.test", StringComparison.Ordinal);
    }

    public int Number { get; }

    public WorkKind Kind { get; }

    public DayTarget Target { get; }

    /// <summary>For how long it makes load if nothing is wrong.</summary>
    public Duration Length { get; }

    /// <summary>The p95 of its <c>slo</c>; null without one.</summary>
    public int? SloMs { get; }

    public bool SendsRequests => Kind is not (WorkKind.Crowd or WorkKind.Command);

    /// <summary>The number of the job that a workflow belongs to.</summary>
    public static int FindBuild(WorkflowSpec workflow) => int.Parse(
        workflow.Exec?.Command[^1] ?? workflow.Tool?.Values[^1].Value
        ?? workflow.ToScenario().Steps.SelectMany(step => step.Request.Headers)
            .First(header => header.Name == BuildHeader).Value.Written,
        CultureInfo.InvariantCulture);

    /// <summary>The job as its team submits it.</summary>
    public JobSpec ToSpec(int build)
    {
        var spec = ToFlow(build);
        var first = spec.Workflows[0];
        var other = new WorkflowSpec(
            first.Name, WorkflowKind.Tool, first.Cores, Length, first.Timeout, Vus: 4, null, [], null, null,
            null)
        {
            Datacenters = first.Datacenters,
        };
        ScriptValue[] values = [new("base", $"http://{Target.Host}"), new("build", $"{build}")];
        var script =
            other with { Tool = new ToolSpec(LoadTool.K6, $"{Number}.js", null, []) { Values = values } };
        var command = other with { Kind = WorkflowKind.Exec, Vus = null, Exec = new(["make", $"{build}"]) };
        var only = Kind == WorkKind.Script ? script : command;
        return Kind is WorkKind.Script or WorkKind.Command
            ? spec with { Workflows = [only], Before = null, After = null }
            : spec;
    }

    /// <summary>The job with steps. For a script, its first workflow has the requests that it sends.
    /// </summary>
    public JobSpec ToFlow(int build) => JobReading.Read(
        new LoadJob(
            _file.Replace(Build, $"{build}", StringComparison.Ordinal), new Dictionary<string, string>()),
        Target.Host);

    /// <summary>A generated job lasts some seconds, so it gets the load and the thresholds of a real test.
    /// </summary>
    private JsonObject DrawFile(Rng rng)
    {
        var job = DrawSteps(rng);
        job["name"] = $"work-{Number}-build-{Build}";
        foreach (var field in (string[])["scale", "maxMissingLoad", "thresholds"]) job.Remove(field);
        if (SendsRequests) job["thresholds"] = new JsonArray("errorRate < 0.05", "p95Ms < 300");
        if (SloMs is { } ms) job["slo"] = new JsonObject { ["p95Ms"] = ms };
        if (job["datacenters"] is null && rng.Chance(1, 6))
            job["datacenters"] =
                new JsonObject { ["preferred"] = new JsonArray(rng.Pick(DayPlan.Places).Name) };
        foreach (var workflow in job["workflows"]!.AsArray()) SetLoad(workflow!.AsObject(), rng);
        foreach (var step in ListSteps(job["before"]).Concat(ListSteps(job["after"])))
            RequestWriter.HeadersOf(step)[BuildHeader] = Build;
        return job;

        static IEnumerable<JsonObject> ListSteps(JsonNode? steps) =>
            steps?.AsArray().OfType<JsonObject>().Where(step => step["url"] is not null) ?? [];
    }

    // These nodes have no disks for files.
    private JsonObject DrawSteps(Rng rng)
    {
        while (true)
        {
            var load = JobWriter.Write(rng.Next());
            var job = JsonNode.Parse(load.Text)!.AsObject();
            var workflows = job["workflows"]!.AsArray();
            var isPlain = Kind == WorkKind.Flow || (workflows.Count == 1 && job["datacenters"] is null);
            if (load.Files.Count == 0 && workflows.Count <= WorkflowsMax && isPlain
                && workflows.All(workflow => workflow!["steps"] is not null)) return job;
        }
    }

    private void SetLoad(JsonObject workflow, Rng rng)
    {
        foreach (var field in LoadFields) workflow.Remove(field);
        (workflow["duration"], workflow["cores"]) = ($"{Length}", rng.Pick([2, 2, 4]));
        RequestWriter.HeadersOf(workflow["http"]!.AsObject())[BuildHeader] = Build;
        if (Kind == WorkKind.Stress) workflow["rate"] = Target.Servers.Capacity;
        else if (Kind == WorkKind.Crowd)
            (workflow["vus"], workflow["cores"], workflow["http"]!["redirects"]) = (CrowdUsers, 4, 5);
        else if (rng.Chance(1, 2)) workflow["rate"] = 1;
        else (workflow["vus"], workflow["pace"]) = (rng.Between(2, 8), "5s");
    }
}
