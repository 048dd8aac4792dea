using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

// The ledger decides when a job ends, and an old log must replay to the same end. So the terms of a job say
// which rules of best effort existed when it was stored. A new job has them all.
public sealed partial record JobTerms
{
    /// <summary>Whether best effort leaves datacenters out at once, without their last numbers. It did so
    /// before data format 16.</summary>
    public bool EndsWithoutNumbers { get; init; }

    /// <summary>Whether best effort passes although a load tool has judged its load as failed. It did so
    /// before data format 18.</summary>
    public bool IgnoresRejection { get; init; }

    /// <summary>Whether gates of 0.11.1 judge the job by their oldest rule, and ignore the other two flags.
    /// </summary>
    public bool IsBeforeProofs { get; init; }

    // An entry without a flag is an old one.
    [Field(9)]
    internal bool NeedsProof
    {
        get => !IsBeforeProofs;
        init => IsBeforeProofs = !value;
    }

    [Field(10)]
    internal bool CollectsNumbers
    {
        get => !EndsWithoutNumbers;
        init => EndsWithoutNumbers = !value;
    }

    [Field(11)]
    internal bool FailsOnRejection
    {
        get => !IgnoresRejection;
        init => IgnoresRejection = !value;
    }
}
