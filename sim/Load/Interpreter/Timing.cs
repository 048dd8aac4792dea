using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>The earliest and the latest time at which something has happened.</summary>
internal readonly record struct Window(Instant From, Instant To)
{
    public static Window operator +(Window window, Duration later) =>
        new(window.From + later, window.To + later);
}

/// <summary>What the wire tells about the times inside one generator.</summary>
internal sealed class Timing(LoadOutcome outcome, int generator)
{
    /// <summary>A loop's own work, and the rounding of its waits.</summary>
    public static readonly Duration Grain = Duration.FromMilliseconds(3);

    public GeneratorLife Life { get; } = outcome.Generators[generator];

    /// <summary>Whether it has ever found no free file or port.</summary>
    public bool HadShortage => outcome.Wire.Kernels[generator].Shortages > 0;

    /// <summary>How much too early it can date a response, if it has lost a segment.</summary>
    public Duration EarlyMax { get; } =
        outcome.Wire.Connections.Exists(one => one.Generator == generator && one.HasLoss)
            ? WireConnection.Unnoticed
            : Duration.Zero;

    /// <summary>By when a loop has done what was due at that time.</summary>
    public Instant Noticed(Instant due)
    {
        var at = due + Grain;
        foreach (var stall in outcome.Wire.Stalls)
            if (stall.From <= at) at = Instant.Later(at, stall.To + Grain);
        return at;
    }

    public Duration Stalled(Instant from, Instant to) => outcome.Wire.Stalls
        .Where(stall => stall.From <= to && from <= stall.To)
        .Aggregate(Duration.Zero, (sum, stall) => sum + (stall.To - stall.From));

    /// <summary>Whether its socket was ever full, so that bytes have waited in the generator.</summary>
    public bool WasFull(LoggedRequest logged) =>
        outcome.Wire.Requests.Find(request => ReferenceEquals(request.Logged, logged))!.Connection.WasFull;

    /// <summary>Whether anything but its user may have ended the response before its end.</summary>
    public bool HasBroken(LoggedRequest logged) => Life.IsStopped
        || outcome.Wire.Requests.Find(request => ReferenceEquals(request.Logged, logged))
            is { Fate: Fate.Broken } or { Connection.EndedByServer: not null };
}
