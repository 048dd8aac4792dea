using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Crowds;

/// <summary>A job with one workflow, and how long it really ran.</summary>
/// <param name="Only">The datacenters that it allows; empty for all.</param>
/// <param name="Cores">For each part.</param>
/// <param name="Lengths">For each slot, the run time of each part. Each part needs a worker of its
/// own.</param>
public sealed record CrowdJob(
    Instant SubmittedAt,
    IReadOnlyList<string> Only,
    int Cores,
    IReadOnlyList<IReadOnlyList<Duration>> Lengths)
{
    public Duration Length { get; } = Lengths.SelectMany(parts => parts).Max();

    /// <summary>Its cores times their time.</summary>
    public Duration Work =>
        Lengths.SelectMany(parts => parts).Aggregate(Duration.Zero, (sum, part) => sum + part) * Cores;
}

/// <summary>When a scheduler ran a job.</summary>
/// <param name="StartedAt">When its last part started.</param>
public sealed record CrowdTurn(CrowdJob Job, Instant StartedAt, Instant EndedAt)
{
    public Duration Wait => StartedAt - Job.SubmittedAt;
}
