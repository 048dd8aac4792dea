using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Protocol;

/// <summary>A slot's place in the queue for cores.</summary>
/// <param name="Wait">Estimated time until its first workflows have cores; zero if they are held.</param>
/// <param name="Ahead">Workflows ahead of it in the queue.</param>
public readonly record struct CoreWait(Duration Wait, int Ahead)
{
    /// <summary>The wait where nobody can tell, because no worker is large enough.</summary>
    public static readonly Duration Unknown = Duration.FromSeconds(JobLimits.DurationSecondsMax);

    /// <summary>Whether it would get its cores at once if the job's other datacenters had theirs.</summary>
    public bool HasRoom { get; init; }
}
