using Hyperscale.Det.Kernel;
using Hyperscale.Det.Reports;

namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>All that checkers may know of a run. They never ask the generator.</summary>
/// <param name="Log">Of all targets, by when the requests were sent.</param>
internal sealed record LoadOutcome(
    LoadJob Job, IReadOnlyList<GeneratorLife> Generators, IReadOnlyList<LoggedRequest> Log, JobReport Report)
{
    /// <summary>Whether every request that a generator began had to reach a server and get its site's whole
    /// answer: nothing refused, reset, ran out or stopped.</summary>
    public bool IsLossless { get; init; }
}

/// <summary>One load process.</summary>
/// <param name="Workflow">Its name; <c>before</c> or <c>after</c> for the steps that run once.</param>
/// <param name="Part">Which of the workers that share the workflow in the datacenter.</param>
/// <param name="IsStopped">Whether somebody cut it off.</param>
internal sealed record GeneratorLife(
    string Workflow, int Datacenter, int Part, Instant Began, Instant Ended, bool IsStopped);

/// <summary>One rule about loads.</summary>
internal interface ILoadChecker
{
    string Name { get; }

    /// <summary>How the run has broken the rule; null if it has not.</summary>
    string? Check(LoadOutcome outcome);
}
