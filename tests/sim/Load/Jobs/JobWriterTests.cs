using System.Text.Json.Nodes;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Load.World;
using Hyperscale.Det.Sim.Search.Profiles;

namespace Hyperscale.Det.Tests.Sim.Load.Jobs;

public sealed class JobWriterTests
{
    private const int Seeds = 500;

    // The command line replaces these before a gate sees the job. Simulated jobs always get a target.
    private static readonly string[] OfCommandLine = ["variables.env", "variables.default", "target"];

    // These are replaced too, with all their fields. SplitJobTests compares such jobs with plain ones.
    private static readonly string[] OfParts =
        ["include", "flows", "http", "step.flow", "step.with", "data.header"];

    // Only the script of a real load tool has metrics of its own.
    private static readonly string[] OfScripts = ["thresholds.metric"];

    // The reader refuses them: a single request has no page before it, and a user must decide first.
    private static readonly string[] Refused = ["workflows.http.click", "step.undecided"];

    // Only a workflow of one request can have it there. Its reader is that of a step.
    private static readonly string[] OfSingleRequest = ["workflows.http.moreAssets"];

    private static readonly JsonNode Schema =
        JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "job-file.schema.json")))!;

    private static readonly Lazy<Dictionary<string, int>> SeedsByField = new(() => Enumerable.Range(0, Seeds)
        .SelectMany(seed => Used(JsonNode.Parse(JobWriter.Write((ulong)seed).Text), Schema, "").Distinct())
        .CountBy(field => field).ToDictionary());

    [Fact]
    public void The_reader_accepts_every_job() => Assert.All(
        Enumerable.Range(0, Seeds),
        seed => Assert.NotEmpty(JobRun.Read(JobWriter.Write((ulong)seed)).Workflows));

    [Fact(Explicit = true)]
    public void The_seeds_of_CI_use_every_field_of_the_schema()
    {
        var inClusters =
            from profile in new[] { Profile.Jobs, TotalPlans.Profile }
            from seed in SeedsInCi(profile.Name)
            from submit in PlanGenerator.Generate(seed, profile).Operations.OfType<PlannedOperation.Submit>()
            where submit.Job.Written is not null
            select submit.Job.Written;
        var ofTrials = SeedsInCi("load").Select(ILoadCase.Draw).Select(FindOwnJob).OfType<LoadJob>();
        var used = SeedsInCi("load").Select(JobWriter.Write).Concat(ofTrials).Concat(inClusters)
            .SelectMany(job => Used(JsonNode.Parse(job.Text), Schema, ""));

        var unused = AllFields().Except(used).Where(field => !IsOfParts(field)).ToList();
        var excused = OfCommandLine.Concat(OfScripts).Concat(Refused).Concat(OfSingleRequest).ToList();
        Assert.True(
            !unused.Except(excused).Any(),
            $"Let sim/Load/Jobs/JobWriter.cs draw {string.Join(", ", unused.Except(excused))}");
        Assert.Empty(excused.Except(unused));
    }

    [Fact]
    public void The_seeds_of_CI_give_every_setting()
    {
        var given = SeedsInCi("jobs").SelectMany(TypedSettings.Draw).Select(setting => setting.Name);

        var declared = AllSettings.Describe().SelectMany(all => all).Select(setting => setting.Name);
        Assert.Empty(declared.Except(given));
    }

    [Theory]
    [InlineData("workflows.steps")]
    [InlineData("workflows.setup")]
    [InlineData("workflows.rate")]
    [InlineData("variables")]
    [InlineData("step.webSocket")]
    [InlineData("step.check")]
    public void A_feature_is_in_many_jobs_but_not_in_all(string field) =>
        Assert.InRange(SeedsByField.Value[field], Seeds / 20, Seeds * 9 / 10);

    [Fact]
    public void A_job_shrinks_to_one_small_workflow()
    {
        var job = Enumerable.Range(0, 20).Select(seed => JobWriter.Write((ulong)seed))
            .MaxBy(one => one.Text.Length)!;
        var length = job.Text.Length;

        while (JobShrinker.Smaller(job).FirstOrDefault() is { } smaller) job = smaller;

        Assert.Single(JobRun.Read(job).Workflows);
        Assert.InRange(job.Text.Length, 1, length / 10);
    }

    private static LoadJob? FindOwnJob(ILoadCase drawn) => drawn switch
    {
        BrowserRun run => run.World.Job,
        StageTrial trial => trial.Job,
        HeartbeatTrial trial => trial.Job,
        _ => null,
    };

    private static bool IsOfParts(string field) =>
        OfParts.Any(part => $"{field}.".StartsWith($"{part}.", StringComparison.Ordinal));

    private static IReadOnlyList<ulong> SeedsInCi(string profile) =>
        AllProfiles.InCi.Single(set => set.Profile == profile).Seeds;

    private static IEnumerable<string> AllFields() =>
        Fields(Schema, "").Concat(Fields(Schema["definitions"]!["step"]!, "step."));

    // Items of a list and values of a map have the path of that list or map.
    private static IEnumerable<string> Fields(JsonNode schema, string path) =>
        (schema["properties"]?.AsObject() ?? [])
        .SelectMany(field => Fields(field.Value!, $"{path}{field.Key}.").Prepend(path + field.Key))
        .Concat(Inner(schema) is { } inner ? Fields(inner, path) : []);

    private static JsonObject? Inner(JsonNode schema) =>
        (schema["items"] ?? schema["additionalProperties"]) as JsonObject;

    private static IEnumerable<string> Used(JsonNode? value, JsonNode schema, string path) => value switch
    {
        _ when schema["$ref"] is not null => Used(value, Schema["definitions"]!["step"]!, "step."),
        JsonObject fields when schema["properties"] is { } known => fields.SelectMany(field =>
            Used(field.Value, known[field.Key]!, $"{path}{field.Key}.").Prepend(path + field.Key)),
        JsonObject map when Inner(schema) is { } inner => map.SelectMany(one => Used(one.Value, inner, path)),
        JsonArray list when Inner(schema) is { } inner => list.SelectMany(one => Used(one, inner, path)),
        _ => [],
    };
}
