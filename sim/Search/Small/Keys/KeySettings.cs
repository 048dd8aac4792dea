using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Sim.Search.Small.Ledgers.LedgerWorld;

namespace Hyperscale.Det.Sim.Search.Small.Keys;

/// <param name="Files">The job files that a seed submits.</param>
/// <param name="Room">How many entries may wait for their commit.</param>
internal sealed record KeySettings(IdempotencyConfig Config, string[] Files, int Room)
{
    /// <summary>A job file that the gates reject.</summary>
    public const string Invalid = "r";

    public static KeySettings Usual { get; } = new(
        new IdempotencyConfig(Second * 8, Second * 20, Second * 10, 100, Second * 5, true, Second * 6),
        ["p"], Room: 8);

    /// <summary>Whether other clients fill the gates and the logs, and gates stop in order.</summary>
    public bool IsBusy { get; init; }

    public static KeySettings Draw(ulong seed)
    {
        var rng = Rng.Stream(seed, "settings");
        return new KeySettings(
            Usual.Config with { PendingTtl = Second * rng.Pick([8, 40]), WaitForPending = rng.Chance(3, 4) },
            rng.Pick<string[]>([["p"], ["p", "q"], ["p", "q"], ["p", "p", "q", Invalid]]),
            rng.Pick([1, 2, 8]))
        {
            IsBusy = rng.Chance(1, 3),
        };
    }

    public override string ToString() =>
        $"{Config}; job files {string.Join(", ", Files)}; a log with room for {Room}"
        + (IsBusy ? "; other clients" : "");
}
