using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>What the network and the kernels know of a run, as a capture of packets and system calls would
/// show it. It also has the requests that no server took.</summary>
internal sealed class WireLog
{
    /// <summary>Every attempt, by when it began.</summary>
    public List<WireConnection> Connections { get; } = [];

    /// <summary>By when they were sent. A request that is sent again is here twice.</summary>
    public List<WireRequest> Requests { get; } = [];

    public List<NameLookUp> LookUps { get; } = [];

    public List<Stall> Stalls { get; } = [];

    /// <summary>By generator.</summary>
    public List<KernelCounts> Kernels { get; } = [];

    /// <summary>How generators have broken a protocol.</summary>
    public List<string> Violations { get; } = [];
}

/// <summary>What a loop does from the end of one wait to the beginning of the next.</summary>
internal sealed class Turn(Instant began)
{
    public Instant Began => began;

    public Instant Ended { get; set; }

    /// <summary>Whether it has read or done what lets a request go on that had begun in an earlier turn: it
    /// read the settings of a server, for example, or found room in a full socket.</summary>
    public bool ResumesRequests { get; set; }
}

/// <summary>When a loop made a call.</summary>
internal sealed record Moment(Instant At, Turn Turn);

/// <summary>A time in which a loop did not run although it had work.</summary>
internal sealed record Stall(Instant From, Instant To);

/// <param name="Addresses">None if it failed.</param>
internal sealed record NameLookUp(
    int Generator, string Name, Instant Asked, Instant Answered, IReadOnlyList<string> Addresses);

/// <summary>What one generator has asked of its kernel.</summary>
internal sealed class KernelCounts
{
    public long Calls { get; set; }

    /// <summary>Segments and acknowledgements that reached it.</summary>
    public long Segments { get; set; }

    /// <summary>What sockets have taken straight from the memory that a file was read into.</summary>
    public long BytesFromFiles { get; set; }

    public int OpenSockets { get; set; }

    public int OpenSocketsMax { get; set; }

    /// <summary>How often it found no free file or port.</summary>
    public int Shortages { get; set; }
}
