using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The parts of a workflow run on different workers. Unless a fault hits them, they start
/// together.</summary>
public sealed class PartsApart() : Checker("parts-apart", CheckerViews.Samples | CheckerViews.Sent)
{
    // Two messages, and the difference between two of them.
    private static readonly Duration Within = Duration.FromMilliseconds(200);

    // A manager without its own lease grants none, so a new cluster's worker may need a second heartbeat.
    private static readonly Instant FirstLeasesBy = Instant.Zero + Duration.FromSeconds(2);

    private readonly SortedMap<(SlotKey Slot, int First), Beginning> _beginnings = [];
    private readonly SortedKeys<AttemptKey> _begun = [];
    private readonly SortedKeys<SlotKey> _beforeFirstLease = [];

    // Parts that had completed before their load moved here. They get no process.
    private readonly SortedMap<AttemptKey, (SlotKey Slot, int First)> _done = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.StartAttempt { Attempt: { Attempt: 1 } key, Workflow: { IsDone: true } done })
            _done[key] = (key.Slot, key.Workflow - done.Part.Index);
        if (message is Message.AttemptRefused refused && World.Now < FirstLeasesBy)
            _beforeFirstLease.Add(refused.Attempt.Slot);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        var (attempt, part) = (process.Attempt, process.Workflow.Part);
        if (part.Count == 1) return;
        Judged++;
        var first = attempt.Workflow - part.Index;
        foreach (var other in World.Processes.RunningOn(process.Host.Place.Index))
        {
            if (other.Attempt.Slot != attempt.Slot || other.Attempt.Workflow == attempt.Workflow) continue;
            if (other.Attempt.Workflow - other.Workflow.Part.Index != first || IsGivenUp(other)) continue;
            // A part that is tried again does not wait for a worker of its own.
            if (Math.Max(attempt.Attempt, other.Attempt.Attempt) > 1) continue;
            throw Broken($"{process.Host.Id} runs {attempt} and {other.Attempt}, two parts of a workflow");
        }

        if (attempt.Attempt > 1 || !_begun.Add(attempt)) return;
        var key = (attempt.Slot, first);
        if (!_beginnings.TryGetValue(key, out var beginning))
            _beginnings.Add(
                key, beginning = new Beginning(World.Now, part.Count, process.Host.Place.Datacenter));
        beginning.Started++;
    }

    public override void OnSample()
    {
        foreach (var ((slot, first), beginning) in _beginnings.ToList())
        {
            if (World.Now - beginning.At <= Within) continue;
            _beginnings.Remove((slot, first));
            var isHit = IsHit(Harm.Nodes, beginning.At, Scope.WayTo(beginning.Datacenter));
            if (Excuses(slot.Job, isHit || _beforeFirstLease.Contains(slot))) continue;
            var done = _done.Values.Count(one => one == (slot, first));
            Require(beginning.Started + done == beginning.Parts || IsOver(slot.Job),
                $"{beginning.Started} of {beginning.Parts} parts of w{first} of {slot} began at "
                + $"{beginning.At}; the others are late by more than {Within}");
        }
    }

    /// <summary>Whether its manager no longer counts on it. Its worker is about to hear that.</summary>
    private bool IsGivenUp(SimProcess process) => World.Hosts.Any(host =>
        host.Node is ManagerNode { Leads: true } manager
        && manager.Ledger.Find(process.Attempt.Slot) is not null
        && !manager.Ledger.IsLive(process.Attempt));

    private sealed class Beginning(Instant at, int parts, string datacenter)
    {
        public string Datacenter { get; } = datacenter;

        public Instant At { get; } = at;

        public int Parts { get; } = parts;

        public int Started { get; set; }
    }
}
