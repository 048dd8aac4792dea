using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Lets requests wait for the capacity of a target.</summary>
internal sealed class ServerQueue(ServerPlan plan)
{
    // A server that sheds load lets no request wait longer.
    private static readonly Duration QueueMax = Duration.FromMilliseconds(50);

    private Instant _freeAt;

    /// <summary>When the work on a request begins; null if it is shed.</summary>
    public Instant? Admit(Instant now)
    {
        if (plan.Capacity is not { } capacity) return now;
        var start = Instant.Later(_freeAt, now);
        if (plan.ShedsLoad && start - now > QueueMax) return null;
        _freeAt = start + (Duration.FromSeconds(1) / capacity);
        return start;
    }
}
