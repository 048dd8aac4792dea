using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <param name="Total">The job's budget.</param>
/// <param name="Cap">The limit of each workflow.</param>
/// <param name="Room">How many entries of a log may wait for their commit.</param>
internal sealed record RetrySettings(int Datacenters, int Workflows, int Total, int Cap, int Room = 8)
{
    /// <summary>Whether datacenters lose workers, stop their slots and report to the gates.</summary>
    public bool HasLosses { get; init; }

    public bool MovesOnLoss { get; init; }

    public static RetrySettings Draw(ulong seed)
    {
        var rng = Rng.Stream(seed, "settings");
        var (slots, workflows, total) = (rng.Pick([1, 2, 3]), rng.Pick([1, 2, 3]), rng.Pick([1, 2, 3, 5]));
        var cap = (int)rng.Between(1, Math.Min(total, 3));
        var settings = new RetrySettings(slots, workflows, total, cap, rng.Pick([1, 2, 8]));
        if (rng.Chance(1, 2)) return settings;
        return settings with { HasLosses = true, MovesOnLoss = rng.Chance(5, 6) };
    }

    public override string ToString() =>
        $"{Datacenters} datacenters, {Workflows} workflows, {Total} retries and {Cap} for each workflow; "
        + $"logs with room for {Room}"
        + (HasLosses ? $"; losses, with onLoss: {(MovesOnLoss ? "move" : "wait")}" : "");
}
