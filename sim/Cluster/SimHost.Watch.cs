using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Lets a page show the input on which a node threw.</summary>
public sealed partial class SimHost
{
    /// <summary>Called before each step.</summary>
    public Action<NodeInput>? Stepping { get; set; }
}
