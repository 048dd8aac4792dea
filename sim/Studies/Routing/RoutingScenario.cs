namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>What happens during a run of the routing study.</summary>
public enum RoutingScenario : byte
{
    /// <summary>Nothing happens.</summary>
    Steady,

    /// <summary>After a third of the jobs, round trips to one datacenter take 200 ms longer.</summary>
    Slow,

    /// <summary>After a third of the jobs, one datacenter fails with everything that runs there.</summary>
    Failing,

    /// <summary>In the second third, 50% more jobs arrive.</summary>
    Surge,

    /// <summary>One datacenter is slow in the second third, then recovers.</summary>
    Heal,

    /// <summary>Only a twentieth of the jobs come, so observations are rare.</summary>
    Quiet,

    /// <summary>In the second third, more jobs arrive than there are cores.</summary>
    Flood,

    /// <summary>Jobs arrive in groups, twice a minute.</summary>
    Bursts,

    /// <summary>In 40 s of every two minutes, round trips to one datacenter take 2 s longer.</summary>
    Unsteady,

    /// <summary>In 40 s of every two minutes, one datacenter is cut off.</summary>
    Flapping,

    /// <summary>Each round trip to one datacenter takes up to 400 ms longer.</summary>
    Jittery,

    /// <summary>The managers of one datacenter drop half of all requests, but send heartbeats as
    /// usual.</summary>
    Overloaded,
}

/// <summary>Who chooses the datacenter of a job: the gate, or a user who picks one from the gate's dry run
/// and names it as preferred.</summary>
public enum RoutingPolicy : byte
{
    Random,

    /// <summary>The shortest predicted round trip.</summary>
    NearestRtt,

    /// <summary>The lowest utilization.</summary>
    LeastLoaded,

    /// <summary>The gates' own router.</summary>
    Ours,
}

public static class RoutingPolicies
{
    public static IReadOnlyList<RoutingPolicy> All { get; } = Enum.GetValues<RoutingPolicy>();

    public static string NameOf(RoutingPolicy policy) => policy switch
    {
        RoutingPolicy.Random => "random",
        RoutingPolicy.NearestRtt => "nearest RTT",
        RoutingPolicy.LeastLoaded => "least loaded",
        RoutingPolicy.Ours => "ours",
    };
}
