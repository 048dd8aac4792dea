namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>Compares an answer with a model, and keeps the first difference.</summary>
internal sealed class Differences
{
    // Reports round shares to millionths.
    private const double Rounding = 1e-6;

    /// <summary>Null if there is none.</summary>
    public string? First { get; private set; }

    /// <summary>How many values it has compared.</summary>
    public long Count { get; private set; }

    /// <summary>What the next values are about, such as <c>workflow 'api'</c>.</summary>
    public string Subject { get; set; } = "the result";

    /// <param name="right">Null if the answer must have no such number.</param>
    public void Compare(string what, decimal? told, Interval? right)
    {
        Count++;
        if (told is null ? right is null : right?.Widen(Rounding).Contains((double)told) == true) return;
        Add(FormattableString.Invariant($"has {what} {told?.ToString("0.######", null) ?? "none"}; ")
            + $"right is {right?.ToString() ?? "none"}");
    }

    public void CompareExactly<T>(string what, T told, T right)
    {
        Count++;
        if (!EqualityComparer<T>.Default.Equals(told, right)) Add($"has {what} '{told}'; right is '{right}'");
    }

    public void Add(string difference) => First ??= $"{Subject} {difference}";
}
