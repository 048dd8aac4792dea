namespace Hyperscale.Det.Results.Reports;

/// <summary>The requests of one step, or of a workflow whose steps are unknown, and how many failed.
/// </summary>
/// <param name="Step">Null for the whole workflow.</param>
internal sealed record StepErrors(string? Step, long Requests, long Failed)
{
    private const int TimesLimit = 5;

    // Chance explains so many failures beyond any limit.
    private const int ByChance = 2;

    // In millionths: one of 400 runs.
    private const int Unlikely = 2_500;
    private const int BeyondChanceMax = 5;

    /// <summary>What one step may have if the steps together may have this share.</summary>
    public static long Widen(long limit) => Math.Min(LoadGap.Whole, limit * TimesLimit);

    /// <summary>How many of so many requests may fail, if this share may.</summary>
    public static long CountAllowed(long requests, long share) =>
        (long)((Int128)requests * share / LoadGap.Whole) + ByChance;

    /// <summary>How many requests must all fail before that is no chance, if this share may fail.</summary>
    public static int CountBeyondChance(long limit)
    {
        var (count, chance) = (1, limit);
        for (; chance >= Unlikely && count < BeyondChanceMax; count++)
            chance = chance * limit / LoadGap.Whole;
        return count;
    }

    /// <summary>Whether it fails far more often than the steps together may, or always.</summary>
    /// <param name="alwaysMin">Fewer requests can all fail by chance.</param>
    public bool Exceeds(long limit, int alwaysMin) => limit < LoadGap.Whole
        && (Failed > CountAllowed(Requests, Widen(limit)) || (Failed >= alwaysMin && Failed >= Requests));
}
