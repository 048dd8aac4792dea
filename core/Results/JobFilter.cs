using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Which jobs a list shows. A job must match all that is not null, letter by letter.</summary>
[Encoded]
public sealed partial record JobFilter(
    [Field(1, Max = JobLimits.NameLengthMax)] string? Name = null,
    [Field(2)] JobState? State = null,
    [Field(3, Max = JobLimits.NameLengthMax)] string? Owner = null)
{
    public bool Matches(JobSummary job) => Matches(job.Name, job.State, job.Owner);

    public bool Matches(string name, JobState state, string? owner) =>
        (Name is null || Name == name) && (State is null || State == state)
        && (Owner is null || Owner == owner);
}
