using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>All that checkers may know of a run. They never ask the generator.</summary>
/// <param name="Log">Of all targets, by when the requests were sent.</param>
internal sealed record LoadOutcome(
    LoadJob Job, IReadOnlyList<GeneratorLife> Generators, IReadOnlyList<LoggedRequest> Log, JobReport Report)
{
    /// <summary>Whether every request that a generator began had to reach a server and get its site's whole
    /// answer: nothing refused, reset, ran out or stopped.</summary>
    public bool IsLossless { get; init; }

    /// <summary>What the report was made from.</summary>
    public required JobStatus Status { get; init; }

    /// <summary>The job file as the product has read it.</summary>
    public JobSpec Spec => Status.Spec;

    public WireLog Wire { get; init; } = new();

    /// <summary>The numbers that generators have reported while they ran.</summary>
    public IReadOnlyList<LoadProgress> Progress { get; init; } = [];

    /// <summary>Equal runs have equal hashes.</summary>
    public ulong Hash { get; init; }

    public long Events { get; init; }

    /// <summary>The virtual time until the last generator had ended.</summary>
    public Duration Elapsed { get; init; }
}

/// <summary>One load process.</summary>
/// <param name="Workflow">Its name; <c>before</c> or <c>after</c> for the steps that run once.</param>
/// <param name="Part">Which of the workers that share the workflow in the datacenter.</param>
/// <param name="IsStopped">Whether somebody cut it off.</param>
internal sealed record GeneratorLife(
    string Workflow, int Datacenter, int Part, Instant Began, Instant Ended, bool IsStopped)
{
    /// <summary>Whether its ramp was held for a while.</summary>
    public bool WasHeld { get; init; }

    public int Loops { get; init; } = 1;

    /// <summary>The kind of objects or entries that grew the most in its memory, and by how many.</summary>
    public (string Type, int Count) Growth { get; init; }
}

internal sealed record LoadProgress(int Generator, Instant At, AttemptStats Stats);

/// <summary>One rule about loads.</summary>
internal interface ILoadChecker
{
    string Name { get; }

    /// <summary>How many things it has really compared, such as requests, seconds or values.</summary>
    long Judged { get; }

    /// <summary>How the run has broken the rule; null if it has not.</summary>
    string? Check(LoadOutcome outcome);
}
