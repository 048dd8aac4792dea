using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>A small cluster in which one thing happens.</summary>
/// <param name="Name">Name of its transcript, without the extension.</param>
/// <param name="Intro">The first lines of the transcript: what happens, and what to see.</param>
/// <param name="Length">The transcript ends this long after <see cref="Begin"/>.</param>
internal sealed record Scenario(string Name, string Intro, Duration Length, Plan Plan)
{
    /// <summary>When the transcript begins, at 0.000. Before, the nodes find each other.</summary>
    public static readonly Duration Begin = Duration.FromSeconds(20);
}
