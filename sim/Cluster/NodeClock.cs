using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>A process's clocks. The monotonic one starts at zero and has its own speed; the wall clock can be
/// set.</summary>
public sealed class NodeClock
{
    private const long PerThousand = 1000;

    // 2026-01-01; only differences matter.
    private const long WallOriginMilliseconds = 1_767_225_600_000;

    // Later deadlines, after about eleven days, count as never.
    private const long HorizonNanoseconds = 1_000_000_000_000_000;

    private Instant _worldBase = Instant.Zero;
    private Instant _localBase = Instant.Zero;
    private long _wallOffset;

    public int Rate { get; private set; } = (int)PerThousand;

    /// <summary>A process starts.</summary>
    public void Restart(Instant world) => (_worldBase, _localBase) = (world, Instant.Zero);

    public void SetRate(Instant world, int perThousand)
    {
        (_localBase, _worldBase) = (LocalAt(world), world);
        Rate = perThousand;
    }

    /// <summary>The monotonic clock jumps forward.</summary>
    public void Step(Duration by) => _localBase += by;

    public void SetWall(long milliseconds) => _wallOffset += milliseconds;

    public Instant LocalAt(Instant world) =>
        _localBase + new Duration((world - _worldBase).Nanoseconds * Rate / PerThousand);

    public WallTime WallAt(Instant world) =>
        new(WallOriginMilliseconds + _wallOffset + (world.Nanoseconds / 1_000_000));

    /// <summary>The first time in the world at which the local clock shows
    /// <paramref name="local"/>.</summary>
    public Instant WorldAt(Instant local)
    {
        var wait = local - _localBase;
        if (local == Instant.Never || wait.Nanoseconds > HorizonNanoseconds) return Instant.Never;
        if (wait <= Duration.Zero) return _worldBase;
        return _worldBase + new Duration(((wait.Nanoseconds * PerThousand) + Rate - 1) / Rate);
    }
}
