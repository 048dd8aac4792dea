using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Which jobs a list shows. A job must match all that is not null, letter by letter.</summary>
[Encoded]
public sealed partial record JobFilter(
    [Field(1, Max = JobLimits.NameLengthMax)] string? Name = null,
    [Field(2)] JobState? State = null,
    [Field(3, Max = JobLimits.NameLengthMax)] string? Owner = null)
{
    /// <summary>Whether only jobs count that have not ended. An ended job counts as cancelling while its
    /// load may still run, and a trial counts while its search may go on. The two
    /// fields below need this one.</summary>
    [Field(4)]
    public bool IsOpen { get; init; }

    /// <summary>A host, with or without a port. Gates leave out the jobs that surely go elsewhere, and mark
    /// those that go there with <see cref="JobSummary.IsOnTarget"/>.</summary>
    [Field(5, Max = JobHosts.LengthMax)]
    public string? Target { get; init; }

    /// <summary>The last job of the page before.</summary>
    [Field(6)]
    public JobSummary? After { get; init; }

    public bool Matches(JobSummary job) => Matches(job.Name, job.State, job.Owner)
        && !(IsOpen && job is { IsTerminal: true, MayBeFollowed: false })
        && IsOnPage(job.Submitted, job.Id);

    public bool IsOnPage(WallTime submitted, JobId job) =>
        After is null || submitted < After.Submitted || (submitted == After.Submitted && job < After.Id);

    public bool Matches(string name, JobState state, string? owner) =>
        (Name is null || Name == name) && (State is null || State == state)
        && (Owner is null || Owner == owner);
}
