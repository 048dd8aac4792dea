using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>The wait before a retry: a random time up to a ceiling, which starts at 1 s and doubles up to 60
/// s.</summary>
public static class RetryBackoff
{
    public const long NanosecondsMax = 60_000_000_000;

    public static readonly Duration Max = new(NanosecondsMax);

    private static readonly Duration Min = Duration.FromSeconds(1);

    /// <param name="attempts">Attempts so far, without those that were handed over.</param>
    public static Duration Draw(int attempts, Rng rng) => new(rng.Between(0, Ceiling(attempts).Nanoseconds));

    public static Duration Ceiling(int attempts) =>
        Duration.Shorter(Min * (1L << Math.Clamp(attempts - 1, 0, 6)), Max);

    /// <summary>How long a retry waits for a worker that it has not failed on; null if it takes any. A broken
    /// worker always has free cores, and would get all retries. But the job may be at fault, and then its
    /// user should not wait long for that news.</summary>
    /// <param name="failures">Of its workflow, on the worker where it has just failed.</param>
    public static Duration? FindWaitForOtherWorker(int failures) =>
        failures == 2 ? Duration.FromMinutes(2) : null;

    /// <summary>The longest total wait for this many retries.</summary>
    public static Duration Sum(int retries) =>
        Enumerable.Range(1, retries).Aggregate(Duration.Zero, (sum, attempts) => sum + Ceiling(attempts));
}
