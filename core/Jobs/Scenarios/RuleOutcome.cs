namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>What one rule of a step made of a response, in words for people.</summary>
/// <param name="Name">Such as <c>status</c>, <c>check is paid</c> or <c>extract token</c>.</param>
/// <param name="Expected">Empty if it holds.</param>
/// <param name="Actual">What was extracted, or what the response has in place of the expected.</param>
public sealed record RuleOutcome(string Name, bool Holds, string Expected = "", string Actual = "")
{
    public bool IsSoft { get; init; }

    /// <summary>Where it looked; null for the status, the latency and the whole body.</summary>
    public ResponseSource? Source { get; init; }

    /// <param name="expected">Empty for 200 to 399.</param>
    public static RuleOutcome OfWrongStatus(IReadOnlyList<int> expected, int status) => new(
        "status",
        Holds: false,
        $"status {(expected.Count == 0 ? "200 to 399" : string.Join(" or ", expected))}",
        $"status {status}");
}
