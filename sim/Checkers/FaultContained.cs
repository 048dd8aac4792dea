using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Users do not feel one node's wrong clock, full disk or lost workers. Their jobs have true times,
/// are taken with their files, and find a leader that reaches the workers.</summary>
public sealed class FaultContained() : Checker("fault-contained", CheckerViews.Sent)
{
    private static readonly NodeClock TrueClock = new();
    private static readonly Duration ClockSlack = Duration.FromSeconds(1);

    // Workers fall silent, two rounds of gossip tell that others hear them, and the view changes.
    private static readonly Duration HandedOverWithin = Duration.FromSeconds(15);

    private readonly SortedMap<string, Instant> _firstAsked = [];

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.SubmitJob submit) _firstAsked.TryAdd(submit.Spec.Name, World.Now);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (OnlyFault is null) return;
        if (response is ClientResponse.Status { Job: var job }) JudgeTimes(job);
        if (response is ClientResponse.Invalid { Faults: [{ Path: "$.files" } fault, ..] })
            throw Broken($"a job whose files most gates have is refused: {fault.Message}");
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.ManagerHeartbeat { IsPrimary: true }) return;
        if (OnlyFault is not PlannedFault.Partition cut || !QuietFaults.CutsOffWorkers(cut)) return;
        var now = World.Now - Instant.Zero;
        Require(host.Id.Name != cut.From[0] || now < cut.At + HandedOverWithin || now >= cut.Until,
            $"{host.Id} still leads; it has reached no worker since {cut.At}, and the other managers do");
    }

    private void JudgeTimes(JobStatus job)
    {
        var (first, last) = (TrueClock.WallAt(_firstAsked[job.Spec.Name]), TrueClock.WallAt(World.Now));
        var end = job.Ended ?? job.Submitted;
        Require(job.Submitted + ClockSlack >= first && end <= last + ClockSlack,
            $"{job.Id} says that it lasted from {job.Submitted} to {end}; it lies within {first} and {last}");
    }
}
