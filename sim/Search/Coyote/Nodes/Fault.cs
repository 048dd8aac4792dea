using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A fault that can strike a cluster while a message is on its way.</summary>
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

    public static readonly Fault SenderCrashes = Crash("the sender crashes", Sender, CrashExtent.Process);

    public static readonly Fault SilentCrash = SenderCrashes with
    {
        Name = "the sender crashes before the message leaves",
        Strike = at =>
        {
            at.Lose();
            SenderCrashes.Strike(at);
        },
    };

    public static readonly Fault ReceiverCrashes =
        Crash("the receiver crashes", Receiver, CrashExtent.Process);

    /// <summary>It loses what is not synced, and its peers are not told.</summary>
    public static readonly Fault PowerLoss = Crash("the sender loses power", Sender, CrashExtent.Machine);

    public static readonly Fault ReceiverLosesPower =
        Crash("the receiver loses power", Receiver, CrashExtent.Machine);

    public static readonly Fault TornWrite = OfNode(
        "the receiver loses power in its next write", FaultFamily.Crash, Receiver,
        (at, node, length) =>
            new PlannedFault.Crash(at.Time, node, CrashPoint.DuringSync, CrashExtent.Machine, length));

    public static readonly Fault DiskLoss = OfNode(
        "the sender loses its disk", FaultFamily.DiskLoss, Sender,
        (at, node, length) => new PlannedFault.DiskLoss(at.Time, node, DiskLossKind.Everything, length));

    public static readonly Fault CutOff =
        new("the sender is cut off", FaultFamily.Partition, Sender, at => at.CutOff([at.Sender.Id.Name]));

    /// <summary>So an old leader still reaches a worker or a client.</summary>
    public static readonly Fault PairCutOff = new(
        "sender and receiver are cut off together", FaultFamily.Partition, Sender,
        at => at.CutOff([at.Sender.Id.Name, at.Receiver.Id.Name]));

    public static readonly Fault DatacenterCutOff = new(
        "the sender's datacenter is cut off", FaultFamily.Partition, Sender, at =>
        {
            var place = at.Sender.Place.Datacenter is { Length: > 0 } own ? $"{own}/" : "gate";
            at.CutOff([.. at.Nodes.Where(node => node.StartsWith(place, StringComparison.Ordinal))]);
        })
    {
        // Until just after it has stopped its load, or until its part has moved.
        Outages = [16_000, 27_000, 35_000],
    };

    public static readonly Fault Pause = OfNode(
        "the receiver pauses", FaultFamily.Pause, Receiver,
        (at, node, length) => new PlannedFault.Pause(at.Time, node, length));

    public static readonly Fault Stop = OfNode(
        "the receiver is asked to stop", FaultFamily.Stop, Receiver,
        (at, node, length) => new PlannedFault.Stop(at.Time, node, Duration.FromSeconds(2), length));

    public static readonly Fault ClockJump = OfNode(
        "the receiver's clock jumps", FaultFamily.ClockStep, Receiver,
        (at, node, length) => new PlannedFault.ClockStep(at.Time, node, length * 4));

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
        Outages = [0, 500, 5000, 8000],
    };

    public static readonly Fault[] OfMessages = [Loss, Delay, Duplicate];

    public static readonly Fault[] OfLeaders =
    [
        SenderCrashes, SilentCrash, ReceiverCrashes, PowerLoss, TornWrite, CutOff, DiskLoss, Pause,
        .. OfMessages,
    ];

    public static readonly Fault[] OfAnyNode =
    [
        SenderCrashes, SilentCrash, ReceiverCrashes, PowerLoss, TornWrite, CutOff, Pause, Stop, ClockJump,
        .. OfMessages,
    ];

    /// <summary>Null for those of the program.</summary>
    public IReadOnlyList<int>? Outages { get; private init; }

    private static SimHost Sender(Moment at) => at.Sender;

    private static SimHost Receiver(Moment at) => at.Receiver;

    private static Fault Crash(string name, Func<Moment, SimHost> victim, CrashExtent extent) => OfNode(
        name, FaultFamily.Crash, victim,
        (at, node, length) => new PlannedFault.Crash(at.Time, node, CrashPoint.Anywhere, extent, length));

    private static Fault OfNode(
        string name, FaultFamily family, Func<Moment, SimHost> victim,
        Func<Moment, string, Duration, PlannedFault> fault) =>
        new(name, family, victim, at => at.Inject(fault(at, victim(at).Id.Name, at.Length())));
}
