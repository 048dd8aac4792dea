using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>A fault that can strike a cluster just before a message arrives.</summary>
/// <param name="Victim">The node that it hits; null if it hits the message, or comes from a client.</param>
internal sealed record Fault(
    string Name, FaultFamily Family, Func<ClusterWorld, SimHost>? Victim, Action<ClusterWorld, Rng> Strike)
{
    public static readonly Fault Loss = new(
        "the message is lost", FaultFamily.Loss, null, (at, _) => at.Lose());

    public static readonly Fault Delay = new(
        "the message is late", FaultFamily.Partition, null, (at, rng) => at.Delay(Length(rng)));

    public static readonly Fault Duplicate = new(
        "the message comes again later", FaultFamily.Duplication, null, (at, rng) => at.Repeat(Length(rng)));

    public static readonly Fault Repeat = OfClient(
        "the client submits again", (when, job) => new PlannedOperation.Repeat(when, 0, job, IsOther: false));

    public static readonly Fault Reuse = OfClient(
        "the client uses its key for another job",
        (when, job) => new PlannedOperation.Repeat(when, 0, job, IsOther: true));

    public static readonly Fault Cancel = OfClient(
        "the client cancels", (when, job) => new PlannedOperation.Cancel(when, 0, job));

    public static readonly Fault SenderCrashes = Crash("the sender crashes", Sender, CrashPoint.Anywhere);

    public static readonly Fault SilentCrash = SenderCrashes with
    {
        Name = "the sender crashes before the message leaves",
        Strike = (at, rng) =>
        {
            at.Lose();
            SenderCrashes.Strike(at, rng);
        },
    };

    public static readonly Fault ReceiverCrashes =
        Crash("the receiver crashes", Receiver, CrashPoint.Anywhere);

    public static readonly Fault TornWrite =
        Crash("the receiver crashes in its next write", Receiver, CrashPoint.DuringSync);

    public static readonly Fault DiskLoss = OfNode(
        "the sender loses its disk", FaultFamily.DiskLoss, Sender,
        (at, node, length) => new PlannedFault.DiskLoss(at.Time, node, DiskLossKind.Everything, length));

    public static readonly Fault CutOff = OfNode(
        "the sender is cut off", FaultFamily.Partition, Sender,
        (at, node, length) => new PlannedFault.Partition(
            at.Time, at.Time + length, [node], [.. at.Nodes.Except([node])], OneWay: false));

    /// <summary>Until just after it has stopped its load, or until its part has moved.</summary>
    public static readonly Fault DatacenterCutOff = new(
        "the sender's datacenter is cut off", FaultFamily.Partition, Sender, (at, rng) =>
        {
            var place = at.Sender.Place.Datacenter is { Length: > 0 } own ? $"{own}/" : "gate";
            var inside = at.Nodes.Where(node => node.StartsWith(place, StringComparison.Ordinal)).ToList();
            var until = at.Time + Duration.FromSeconds(rng.Pick([16, 27, 35]));
            at.Inject(new PlannedFault.Partition(
                at.Time, until, inside, [.. at.Nodes.Except(inside)], OneWay: false));
        });

    public static readonly Fault Pause = OfNode(
        "the receiver pauses", FaultFamily.Pause, Receiver,
        (at, node, length) => new PlannedFault.Pause(at.Time, node, length));

    public static readonly Fault Stop = OfNode(
        "the receiver is asked to stop", FaultFamily.Stop, Receiver,
        (at, node, length) => new PlannedFault.Stop(at.Time, node, Duration.FromSeconds(2), length));

    public static readonly Fault ClockJump = OfNode(
        "the receiver's clock jumps", FaultFamily.ClockStep, Receiver,
        (at, node, length) => new PlannedFault.ClockStep(at.Time, node, length * 4));

    // Shorter than a round of heartbeats, shorter than a suspicion, and longer.
    private static Duration Length(Rng rng) => Duration.FromMilliseconds(rng.Pick([20, 20, 500, 500, 5000]));

    private static SimHost Sender(ClusterWorld at) => at.Sender;

    private static SimHost Receiver(ClusterWorld at) => at.Receiver;

    private static Fault Crash(string name, Func<ClusterWorld, SimHost> victim, CrashPoint point) => new(
        name, FaultFamily.Crash, victim, (at, rng) => at.Inject(new PlannedFault.Crash(
            at.Time, victim(at).Id.Name, point,
            point == CrashPoint.DuringSync ? CrashExtent.Machine : CrashExtent.Process, Length(rng))));

    private static Fault OfNode(
        string name, FaultFamily family, Func<ClusterWorld, SimHost> victim,
        Func<ClusterWorld, string, Duration, PlannedFault> fault) =>
        new(name, family, victim, (at, rng) => at.Inject(fault(at, victim(at).Id.Name, Length(rng))));

    private static Fault OfClient(string name, Func<Duration, int, PlannedOperation> operation) => new(
        name, FaultFamily.Hedge, null, (at, rng) => at.Inject(operation(
            at.Time + (rng.Chance(2, 3) ? Duration.Zero : Length(rng)), (int)rng.Below(at.Jobs))));
}
