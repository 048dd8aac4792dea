using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>The draws for one job file.</summary>
/// <remarks>A seed switches each feature on or off for the whole job. So some jobs have much of a feature,
/// and most are free of it (Groce et al., "Swarm testing", 2012).</remarks>
internal sealed class Dice(ulong seed)
{
    private readonly Rng _rng = Rng.Stream(seed, "job");

    /// <summary>Whether this job has the feature. One job in <paramref name="jobs"/> has it.</summary>
    public bool Has(string feature, int jobs = 3) => Rng.Draw(seed, "feature", feature) % (ulong)jobs == 0;

    /// <summary>Whether to use the feature here: at every second place, if the job has it.</summary>
    public bool Uses(string feature, int jobs = 3) => Has(feature, jobs) && OneIn(2);

    public bool OneIn(int times) => _rng.Chance(1, times);

    public int Between(int min, int max) => (int)_rng.Between(min, max);

    public T Pick<T>(params IReadOnlyList<T> items) => _rng.Pick(items);

    /// <summary>One of some JSON texts, which have <c>'</c> for <c>"</c> and <c>`</c> for <c>'</c>.</summary>
    public JsonNode Json(params IReadOnlyList<string> texts) =>
        JsonNode.Parse(Pick(texts).Replace('\'', '"').Replace('`', '\''))!;

    /// <summary>A duration in one of the ways to write it.</summary>
    public JsonNode Duration(int milliseconds) => Between(0, 3) switch
    {
        0 => milliseconds / 1000m,
        1 when milliseconds > 1000 && milliseconds % 1000 > 0 =>
            $"{milliseconds / 1000}s{milliseconds % 1000}ms",
        _ => (JsonNode)$"{milliseconds}ms",
    };
}
