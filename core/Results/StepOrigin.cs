using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Where the requests of a script's step went. Only managers need it, so no ledger has it.</summary>
/// <param name="Origin">Scheme, host and port; empty if they went to several.</param>
[Encoded]
public sealed partial record StepOrigin(
    [Field(1, Max = JobLimits.NameLengthMax)] string Step,
    [Field(2, Max = StepOrigin.LengthMax)] string Origin)
{
    public const int LengthMax = 300;

    /// <summary>Whether a message can carry it.</summary>
    public bool Fits() => Step.Length <= JobLimits.NameLengthMax && Origin.Length <= LengthMax;
}
