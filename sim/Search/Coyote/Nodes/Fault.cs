using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A fault that can strike a cluster while a message or a sync is on its way.</summary>
/// <param name="Victim">The node that it hits; null if it hits the message.</param>
internal sealed record Fault(
    string Name, FaultFamily Family, Func<Moment, SimHost>? Victim, Action<Moment> Strike)
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    public static readonly Fault Loss = new("the message is lost", FaultFamily.Loss, null, at => at.Lose());

    public static readonly Fault Delay =
        new("the message is late", FaultFamily.Partition, null, at => at.Delay(at.Length()));

    public static readonly Fault Duplicate =
        new("the message comes again later", FaultFamily.Duplication, null, at => at.Repeat(at.Length()));

    /// <summary>Some copy meets the receiver in each state that follows.</summary>
    public static readonly Fault Echo = new(
        "the message comes again every 250 ms for 4 s", FaultFamily.Duplication, null, at =>
        {
            foreach (var copy in Enumerable.Range(1, 16)) at.Repeat(Second * copy / 4);
        });

    public static readonly Fault SenderCrashes = Crash("the sender crashes", Sender, CrashExtent.Process);

    public static readonly Fault SilentCrash =
        Both("the sender crashes before the message leaves", Loss, SenderCrashes);

    public static readonly Fault ReceiverCrashes =
        Crash("the receiver crashes", Receiver, CrashExtent.Process);

    /// <summary>It loses what is not synced, and its peers are not told.</summary>
    public static readonly Fault PowerLoss = Crash("the sender loses power", Sender, CrashExtent.Machine);

    public static readonly Fault ReceiverLosesPower =
        Crash("the receiver loses power", Receiver, CrashExtent.Machine);

    public static readonly Fault BothLosePower = Both("both ends lose power", ReceiverLosesPower, PowerLoss);

    /// <summary>No replica is left that remembers what the others have lost.</summary>
    public static readonly Fault AllLosePower = new(
        "the receiver and its peers lose power", FaultFamily.Crash, Receiver, at =>
        {
            foreach (var peer in at.Peers)
                at.Inject(new PlannedFault.Crash(
                    at.Time, peer.Id.Name, CrashPoint.Anywhere, CrashExtent.Machine, at.Length()));
        })
    {
        Milliseconds = [20, 20, 500, 2500],
    };

    /// <summary>Timers and repeats then meet a decision that is proposed, but not committed.</summary>
    public static readonly Fault SlowCommit = new(
        "the disks of the receiver and its peers are slow", FaultFamily.DiskStall, Receiver, at =>
        {
            var perSync = at.Length();
            foreach (var peer in at.Peers)
                at.Inject(new PlannedFault.DiskStall(at.Time, at.Time + (Second / 4), peer.Id.Name, perSync));
        })
    {
        Milliseconds = [500, 2500, 2500],
        Needs = at => at.Receiver.Place.HasDisk,
    };

    public static readonly Fault OldCopy =
        Both("the message comes again and again, and the sender restarts", Echo, SenderCrashes) with
        {
            Milliseconds = [20, 500],
        };

    public static readonly Fault CopyForNextLife =
        Both("the message comes again and again, and the receiver restarts", Echo, ReceiverCrashes) with
        {
            Milliseconds = [20, 500],
        };

    /// <summary>Few messages have a worker at an end, and a budget must also pay for what it loses.</summary>
    public static readonly Fault BusyWorkerCrashes =
        Crash("a worker with a workload crashes", at => at.BusyWorker!, CrashExtent.Process) with
        {
            Needs = at => at.BusyWorker is not null,
        };

    public static readonly Fault TornWrite = OfNode(
        "the receiver loses power in its next write", FaultFamily.Crash, Receiver,
        (at, node, length) =>
            new PlannedFault.Crash(at.Time, node, CrashPoint.DuringSync, CrashExtent.Machine, length));

    public static readonly Fault DiskLoss = OfNode(
        "the sender loses its disk", FaultFamily.DiskLoss, Sender,
        (at, node, length) => new PlannedFault.DiskLoss(at.Time, node, DiskLossKind.Everything, length)) with
    {
        Needs = at => at.Sender is { Place.HasDisk: true } sender && sender.Topology!.CopiesOf(sender.Id) > 1,
    };

    public static readonly Fault CutOff =
        new("the sender is cut off", FaultFamily.Partition, Sender, at => at.CutOff([at.Sender.Id.Name]));

    /// <summary>So an old leader still reaches a worker or a client.</summary>
    public static readonly Fault PairCutOff = new(
        "sender and receiver are cut off together", FaultFamily.Partition, Sender,
        at => at.CutOff([at.Sender.Id.Name, at.Receiver.Id.Name]));

    public static readonly Fault DatacenterCutOff = new(
        "the sender's datacenter is cut off", FaultFamily.Partition, Sender,
        at => at.CutOff([.. at.FindNodesOf(at.Sender.Place.Datacenter)]))
    {
        Milliseconds = [2500, 6000, 12_000],
        Needs = at => at.Sender.Place.Datacenter.Length > 0,
    };

    /// <summary>Until just after it has stopped its load, or until its part has moved.</summary>
    public static readonly Fault DatacenterLost = DatacenterCutOff with
    {
        Name = "the sender's datacenter is lost",
        Milliseconds = [16_000, 27_000, 35_000],
    };

    /// <summary>Their parts then want to move at the same time.</summary>
    public static readonly Fault OtherDatacentersLost = DatacenterLost with
    {
        Name = "all datacenters but the sender's are lost",
        Strike = at => at.CutOff([.. at.FindNodesOf(at.Sender.Place.Datacenter), .. at.FindNodesOf("")]),
    };

    public static readonly Fault Pause = OfNode(
        "the receiver pauses", FaultFamily.Pause, Receiver,
        (at, node, length) => new PlannedFault.Pause(at.Time, node, length));

    public static readonly Fault Stop = AskToStop("the receiver is asked to stop", Receiver);

    /// <summary>It hands the workload over, and that attempt is free.</summary>
    public static readonly Fault BusyWorkerStops =
        AskToStop("a worker with a workload is asked to stop", at => at.BusyWorker!) with
        {
            Milliseconds = [20, 500, 2500],
            Needs = at => at.BusyWorker is not null,
        };

    /// <summary>Gates and managers time the leases of others, which assume that their clocks do not jump.
    /// </summary>
    public static readonly Fault ClockJump = OfNode(
        "the receiver's clock jumps", FaultFamily.ClockStep, Receiver,
        (at, node, length) => new PlannedFault.ClockStep(at.Time, node, length * 4)) with
    {
        Needs = at => at.Receiver.Place.Role == NodeRole.Worker,
    };

    /// <summary>Its ledger may be out of date by then.</summary>
    public static readonly Fault CutOffAndStopped = new(
        "the sender is cut off, and later asked to stop the load", FaultFamily.StopLoad, Sender, at =>
        {
            var (node, askedAt) = (at.Sender.Id.Name, at.Time + at.Length());
            at.Inject(new PlannedFault.Partition(
                at.Time, askedAt + Second, [node], [.. at.Nodes.Except([node])], OneWay: false));
            at.Inject(new PlannedFault.StopLoad(askedAt, askedAt + Second, node));
        })
    {
        Milliseconds = [0, 500, 5000, 8000],
        Needs = at => at.Sender.Place.Role == NodeRole.Manager,
    };

    public static readonly Fault[] Usual =
    [
        Loss, Delay, Delay, Duplicate, Echo, Echo, SenderCrashes, SilentCrash, ReceiverCrashes, PowerLoss,
        ReceiverLosesPower, BothLosePower, AllLosePower, SlowCommit, OldCopy, CopyForNextLife, TornWrite,
        DiskLoss, CutOff, PairCutOff, DatacenterCutOff, Pause, Stop, BusyWorkerCrashes, BusyWorkerStops,
    ];

    /// <summary>How long it may last; null for the usual times.</summary>
    public int[]? Milliseconds { get; private init; }

    /// <summary>What it needs besides a victim that runs.</summary>
    private Func<Moment, bool> Needs { get; init; } = _ => true;

    /// <summary>A sync has only a receiver. Clients do not fail, so each can ask until it knows.</summary>
    public bool Fits(Moment at) => (at.IsMessage || Victim == Receiver)
        && Victim?.Invoke(at) is null or { IsRunning: true, Place.Role: not NodeRole.Client }
        && Needs(at);

    private static SimHost Sender(Moment at) => at.Sender;

    private static SimHost Receiver(Moment at) => at.Receiver;

    /// <summary>It has the victim of the second one.</summary>
    private static Fault Both(string name, Fault first, Fault second) => second with
    {
        Name = name,
        Strike = first.Strike + second.Strike,
        Needs = first.Fits,
    };

    private static Fault Crash(string name, Func<Moment, SimHost> victim, CrashExtent extent) => OfNode(
        name, FaultFamily.Crash, victim,
        (at, node, length) => new PlannedFault.Crash(at.Time, node, CrashPoint.Anywhere, extent, length));

    private static Fault AskToStop(string name, Func<Moment, SimHost> victim) => OfNode(
        name, FaultFamily.Stop, victim,
        (at, node, length) => new PlannedFault.Stop(at.Time, node, Second * 2, length));

    private static Fault OfNode(
        string name, FaultFamily family, Func<Moment, SimHost> victim,
        Func<Moment, string, Duration, PlannedFault> fault) =>
        new(name, family, victim, at => at.Inject(fault(at, victim(at).Id.Name, at.Length())));
}
