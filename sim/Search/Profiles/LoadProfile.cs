using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Shrinking;

namespace Hyperscale.Det.Sim.Search.Profiles;

/// <summary>The profile whose worlds have load generators and targets, and no cluster.</summary>
internal sealed class LoadProfile : IProfile
{
    public string Name => LoadPlanFile.ProfileName;

    public string About => "the real load generator runs whole job files against simulated servers";

    public IEnumerable<string> Subject => ["judged by requests", "judged by counts", "judged by times"];

    public IEnumerable<string> Builds => [];

    public IWorldPlan Draw(ulong seed) => new LoadCasePlan(ILoadCase.Draw(seed));

    public ITally NewTally() => new LoadTally();
}

internal sealed record LoadCasePlan(ILoadCase Case) : IWorldPlan
{
    // The plan has the whole file.
    private const int ShownLengthMax = 300;

    private const int ShortLengthMax = 90;

    public ulong Seed => Case.Seed;

    public string Profile => LoadPlanFile.ProfileName;

    public bool IsShownWithFailure => true;

    /// <summary>Its troubles, and the requests that its job file describes.</summary>
    private int Items => Case.Troubles().Count() + RequestsIn(JsonNode.Parse(Case.Job.Text));

    public IEnumerable<string> Lines()
    {
        var files = Case.Job.Files.Select(
            file => $"file {file.Key}: {LoadPlanFile.Line(ClippedText.Of(file.Value, ShownLengthMax))}");
        return LinesOf("", JsonNode.Parse(Case.Job.Text), "").Concat(files).Concat(Case.Troubles())
            .Select(line => $"  {line}");
    }

    public string Write() => LoadPlanFile.Write(Case);

    public WorldResult Run(TextWriter? trace = null) => LoadRunner.Run(Case, trace);

    public ShrunkWorld? Shrink(TimeSpan within)
    {
        var shrinker = new LoadShrinker(within, one => LoadRunner.Run(one).Failure);
        if (shrinker.Shrink(Case) is not var (smallest, failure)) return null;
        var small = new LoadCasePlan(smallest);
        var change = $"{Items} requests and troubles became {small.Items}, in {shrinker.Runs} runs:";
        return new ShrunkWorld(
            small, failure, small.Items, [change, .. small.Lines()],
            name => RegressionTest.OfLoad(name, small, failure));
    }

    /// <summary>JSON in few lines: a short object or list takes one.</summary>
    private static IEnumerable<string> LinesOf(string name, JsonNode? node, string end)
    {
        var line = name + LoadPlanFile.Line(node);
        if (node is null or JsonValue || line.Length <= ShortLengthMax) return [line + end];
        List<(string Name, JsonNode? Value)> parts = node is JsonObject fields
            ? [.. fields.Select(field => ($"{LoadPlanFile.Line(field.Key)}: ", field.Value))]
            : [.. node.AsArray().Select(item => ("", item))];
        var inner = parts.SelectMany(
            (part, i) => LinesOf(part.Name, part.Value, i + 1 < parts.Count ? "," : ""));
        return [name + line[name.Length], .. inner.Select(one => $"  {one}"), line[^1] + end];
    }

    private static int RequestsIn(JsonNode? node) => node switch
    {
        JsonObject fields => fields.Sum(field => field.Key is "url" or "send" ? 1 : RequestsIn(field.Value)),
        JsonArray list => list.Sum(RequestsIn),
        _ => 0,
    };
}
