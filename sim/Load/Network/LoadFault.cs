using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

internal enum LoadFaultKind : byte
{
    /// <summary>Servers answer 503 in place of their site.</summary>
    Outage,

    /// <summary>Servers take requests and never answer them.</summary>
    Hang,

    /// <summary>Servers answer only when the fault is over.</summary>
    Freeze,

    /// <summary>Servers close or reset connections and streams before a response is whole.</summary>
    Break,

    /// <summary>Servers refuse streams of HTTP/2 and give no reason.</summary>
    RefuseStreams,

    /// <summary>Servers lower the limit of streams on their open connections.</summary>
    FewerStreams,

    /// <summary>Servers end their connections in order.</summary>
    Reload,

    /// <summary>Servers reset their connections, and refuse new ones.</summary>
    Crash,

    /// <summary>New connections are refused.</summary>
    Refuse,

    /// <summary>Nobody answers an attempt to connect.</summary>
    Silence,

    /// <summary>A router says that the servers cannot be reached.</summary>
    Unreachable,

    /// <summary>Look-ups find nothing.</summary>
    NamesFail,

    /// <summary>From then on each name has a new address in place of its first one.</summary>
    NamesMove,

    /// <summary>The generators get no further file.</summary>
    NoFiles,

    /// <summary>The generators get no further port.</summary>
    NoPorts,

    /// <summary>No loop wakes up.</summary>
    Stall,

    /// <summary>A loop stands still between two of its calls, and the others with it.</summary>
    StallInTurn,

    /// <summary>The guard holds the ramps.</summary>
    HoldRamp,

    /// <summary>Somebody cancels the job.</summary>
    Cancel,
}

/// <param name="At">Since the world began.</param>
/// <param name="Length">Means nothing for a fault that is one event, such as a reload.</param>
internal sealed record LoadFault(LoadFaultKind Kind, Duration At, Duration Length)
{
    /// <summary>Which address of each name it hits, from 0; null for all.</summary>
    public int? Address { get; init; }

    internal Instant From => WorldClock.Start + At;

    internal Instant Until => From + Length;

    internal bool Hits(int address) => (Address ?? address) == address;
}

/// <summary>Tells which faults last at this moment.</summary>
internal sealed class FaultTimes(IReadOnlyList<LoadFault> all, Agenda agenda)
{
    public IEnumerable<LoadFault> Of(LoadFaultKind kind) => all.Where(fault => fault.Kind == kind);

    public bool Has(LoadFaultKind kind, int? address = null) => Find(kind, address) is not null;

    /// <param name="address">Null for a fault that is about no server.</param>
    public LoadFault? Find(LoadFaultKind kind, int? address = null)
    {
        for (var i = 0; i < all.Count; i++)
        {
            var fault = all[i];
            if (fault.Kind != kind || agenda.Now < fault.From || agenda.Now >= fault.Until) continue;
            if (address is not { } one || fault.Hits(one)) return fault;
        }

        return null;
    }
}
