using Hyperscale.Det.Replication;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>All queues stay within their limits.</summary>
public sealed class BoundedQueues() : Checker("bounded-queues", CheckerViews.Samples)
{
    private const int EventsMax = 1_000_000;

    // A node appends its own proposals and those of others.
    private const int RecordsMax = 2 * LedgerReplicas.InFlightMax;

    public override void OnSample()
    {
        Require(World.Scheduler.Pending <= EventsMax, $"{World.Scheduler.Pending} events are pending");
        foreach (var host in World.Hosts)
        {
            if (!host.IsRunning) continue;
            var bound = World.Plan.Options.Host.MailboxMax;
            // A paused process cannot read. A real host would slow its peers down meanwhile.
            var isFull = host.MailboxCount > bound && World.Now > host.HamperedUntil;
            Require(!isFull, $"{host.Id} has {host.MailboxCount} inputs waiting; {bound} are allowed");
            Bounded(host, host.Gate!.HeldCount, RecordsMax, "effects held back");
            Bounded(host, host.Log?.Pending ?? 0, RecordsMax, "records waiting for the disk");
        }
    }

    private void Bounded(SimHost host, int count, int bound, string what) =>
        Require(count <= bound, $"{host.Id} has {count} {what}; {bound} are allowed");
}
