using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>The way between generators and servers. The defaults are quick and lose nothing.</summary>
internal sealed record NetworkPlan
{
    public Duration RoundTrip { get; init; } = Duration.FromMilliseconds(2);

    /// <summary>A segment takes up to so much longer.</summary>
    public Duration Jitter { get; init; }

    /// <summary>How often a segment is cut in two, at any byte.</summary>
    public int CutsPerMille { get; init; }

    /// <summary>How often a segment is lost and comes again.</summary>
    public int LossesPerMille { get; init; }

    /// <summary>A socket takes no more bytes than this that are not acknowledged.</summary>
    public int SendBufferBytes { get; init; } = 4 << 20;

    /// <summary>Of each name, in IPv4.</summary>
    public int Addresses { get; init; } = 1;

    /// <summary>Whether each name also has an address in IPv6, which the system does not prefer.</summary>
    public bool HasSecondFamily { get; init; }

    /// <summary>Whether each look-up begins with another address.</summary>
    public bool RotatesAddresses { get; init; }

    public Duration LookUp { get; init; } = Duration.FromMicroseconds(300);
}

/// <summary>The computers of the generators. The defaults have time for them.</summary>
internal sealed record MachinePlan
{
    /// <summary>A generator has at least so many loops.</summary>
    public int Loops { get; init; } = 1;

    /// <summary>What a system call takes.</summary>
    public Duration Call { get; init; } = Duration.FromMicroseconds(2);

    /// <summary>How often a loop wakes up late.</summary>
    public int LateWakesPerMille { get; init; }

    /// <summary>How often a loop stands still in the middle of a turn.</summary>
    public int StalledTurnsPerMille { get; init; }

    /// <summary>The longest of these stalls.</summary>
    public Duration StallMax { get; init; } = Duration.FromMilliseconds(30);

    /// <summary>Of each generator; null for no limit.</summary>
    public int? SocketsMax { get; init; }
}
