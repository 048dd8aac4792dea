using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A program with real gates, managers and workers.</summary>
internal abstract record ClusterProgram(string Name) : TestProgram(Name)
{
    /// <summary>Null for none.</summary>
    public MessageBug? Bug { get; init; }
}
