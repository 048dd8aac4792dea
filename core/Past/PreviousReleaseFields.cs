using Hyperscale.Det.Kernel.Wire;

#pragma warning disable CA1822 // The codec reads only properties of an instance.

namespace Hyperscale.Det.Protocol;

// Nodes of 0.11.1 take a peer without these fields for an older one. So they are always sent, and never read.
public abstract partial record Message
{
    public sealed partial record HeartbeatEchoed
    {
        [Field(4)]
        internal bool ReadsSteps { get => true; init { } }
    }

    public sealed partial record HeartbeatAnswered
    {
        [Field(5)]
        internal bool TakesHandovers { get => true; init { } }
    }

    public sealed partial record ManagerHeartbeat
    {
        [Field(21, Max = ProtocolVersion.NumberMax)]
        internal int Minor { get => ProtocolVersion.Current.Minor; init { } }
    }

    public sealed partial record WorkerHeartbeat
    {
        [Field(9, Max = ProtocolVersion.NumberMax)]
        internal int Minor { get => ProtocolVersion.Current.Minor; init { } }
    }
}

public abstract partial record ClientResponse
{
    public sealed partial record Jobs
    {
        [Field(4)]
        internal bool IsFiltered { get => true; init { } }
    }
}
