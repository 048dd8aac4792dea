using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>What a client does about a job that it, or another client, has submitted.</summary>
/// <param name="Of">Gets the time, the client and the job.</param>
internal sealed record Request(string Name, Func<Duration, int, int, PlannedOperation> Of)
{
    public static readonly Request Repeat = new(
        "submits again", (at, client, job) => new PlannedOperation.Repeat(at, client, job, IsOther: false));

    public static readonly Request Reuse = new(
        "uses the key for another job",
        (at, client, job) => new PlannedOperation.Repeat(at, client, job, IsOther: true));

    public static readonly Request Cancel =
        new("cancels", (at, client, job) => new PlannedOperation.Cancel(at, client, job));

    public static readonly Request Look =
        new("asks to explain the job", (at, client, job) =>
            new PlannedOperation.Get(at, client, job) { Asks = JobQuestion.Explain });
}
