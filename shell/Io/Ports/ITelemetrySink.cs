using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Shell.Io.Ports;

/// <summary>Takes a node's telemetry on the host's thread; must be quick.</summary>
public interface ITelemetrySink
{
    void On(NodeId node, TelemetryEvent telemetry);
}
