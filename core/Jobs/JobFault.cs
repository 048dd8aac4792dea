using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>A fault of a submitted job: its JSON path (<c>$</c> is the whole job) and what to do.</summary>
[Encoded]
public sealed partial record JobFault(
    [Field(1, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Path,
    [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Message);

/// <summary>A note on a valid job, such as a value that was lowered to its maximum.</summary>
[Encoded]
public sealed partial record JobNote(
    [Field(1, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Path,
    [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Message);
