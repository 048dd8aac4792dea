using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Tells the user that one of the six architecture decisions has acted on a job.</summary>
/// <param name="Ad">Its number, from 40 to 45.</param>
/// <param name="Text">Begins with its topic, as in <c>spillover: dc-a has no free cores, …</c>.</param>
[Encoded]
public sealed partial record DecisionNote(
    [Field(1, Max = byte.MaxValue)] int Ad,
    [Field(2, Max = DecisionNote.LengthMax, IsClipped = true)] string Text)
{
    public const int Idempotency = 40;
    public const int Guards = 41;
    public const int Slo = 42;
    public const int Spillover = 43;
    public const int Retries = 44;
    public const int Learning = 45;

    public const int LengthMax = 512;

    /// <summary>A ledger keeps only the newest ones of a job.</summary>
    public const int StoredMax = 8;

    /// <summary>A status adds one on a refusal, and one on retries.</summary>
    public const int ToldMax = StoredMax + 2;

    /// <summary>A job leaves a datacenter that is silent, has no workers or has refused it.</summary>
    public static DecisionNote DescribeFallback(string from, string to) =>
        new(Learning, $"fallback: {from} could not run the job, so it goes to {to}");

    public string ToLine() => $"{Text} (AD-{Ad})";
}
