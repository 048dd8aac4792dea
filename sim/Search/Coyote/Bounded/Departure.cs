using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;

namespace Hyperscale.Det.Sim.Search.Coyote.Bounded;

/// <summary>What can happen at a place instead of the usual next event.</summary>
/// <param name="Take">Returns when it is over.</param>
internal sealed record Departure(string Name, Func<Place, bool> Fits, Func<Place, Instant> Take)
{
    // Shorter than a round of heartbeats, longer than the wait for a resend, and longer than a suspicion.
    private const int ShortMs = 20;
    private const int ResendMs = 1200;
    private const int LongMs = 4000;

    /// <summary>Every program has these.</summary>
    public static readonly Departure[] OfOrder =
    [
        Reorder("it waits until nothing else is on its way", _ => true, rounds => rounds.HoldNext()),
        Reorder("another input overtakes it", at => at.Rounds.HasRival, rounds => rounds.PutRivalFirst()),
    ];

    /// <summary>Of messages between roles. Replicas have a search of their own, <c>explore</c>.</summary>
    public static readonly Departure[] OfMessages =
    [
        Of(Fault.Loss, ShortMs, IsWork), Of(Fault.Delay, ResendMs, IsWork),
        Of(Fault.Duplicate, LongMs, IsWork),
    ];

    /// <summary>The copy of a message from before a restart comes after the first new ones.</summary>
    public static readonly Departure[] OfGossip =
    [
        Of(Fault.Loss, ShortMs, IsMessage), Of(Fault.Delay, LongMs, IsMessage),
        Of(Fault.Duplicate, LongMs, IsMessage), Of(Fault.ReceiverCrashes, ShortMs, IsMessage),
        Both(Of(Fault.Duplicate, LongMs, IsMessage), Of(Fault.SenderCrashes, ShortMs, IsMessage)),
        Both(Of(Fault.Delay, LongMs, IsMessage), Of(Fault.SenderCrashes, ShortMs, IsMessage)),
    ];

    /// <summary>Nobody who lives knows whether the workload has started.</summary>
    public static readonly Departure WorkerDiesWithPrimary = Both(
        Of(Fault.SenderCrashes, LongMs, at => at.Has<Message.AttemptAccepted>()),
        Of(Fault.ReceiverCrashes, LongMs, at => Place.IsPrimary(at.Receiver, NodeRole.Manager)));

    /// <summary>The primary fails before each of its inputs, and before each of its messages leaves.
    /// </summary>
    public static Departure[] OfPrimary(NodeRole role)
    {
        return
        [
            Of(Fault.ReceiverCrashes, LongMs, Gets), Of(Fault.ReceiverLosesPower, ShortMs, Gets),
            Of(Fault.Stop, LongMs, Gets), Of(Fault.SilentCrash, LongMs, Sends),
            Of(Fault.CutOff, LongMs, Sends),
        ];

        bool Gets(Place at) => Place.IsPrimary(at.Receiver, role);

        bool Sends(Place at) => Place.IsPrimary(at.Sender, role);
    }

    /// <summary>The primary crashes when it is about to hear that a backup has its next entry.</summary>
    public static Departure CrashBeforeCommit(NodeRole role) => Of(
        Fault.ReceiverCrashes, LongMs,
        at => Place.IsPrimary(at.Receiver, role) && at.Has<Message.Replication>());

    private static bool IsMessage(Place at) => at.Sender is { IsRunning: true };

    private static bool IsWork(Place at) => IsMessage(at) && !at.Has<Message.Replication>();

    private static Departure Reorder(string name, Func<Place, bool> fits, Action<Rounds> reorder) =>
        new(name, fits, at =>
        {
            reorder(at.Rounds);
            return at.World.Now;
        });

    private static Departure Of(Fault fault, int milliseconds, Func<Place, bool> fits)
    {
        var length = Duration.FromMilliseconds(milliseconds);
        var name = fault == Fault.Loss ? fault.Name : $"{fault.Name} ({length})";
        return new(name, fits, at =>
        {
            var moment = new Moment(at.World, at.Next, at.Rounds.Drop, () => length);
            fault.Strike(moment);
            at.Rounds.Record(fault.Victim?.Invoke(moment) ?? at.Receiver, $"{name} at {moment}");
            return fault.Victim is null ? moment.Until : at.World.Now + length;
        });
    }

    private static Departure Both(Departure first, Departure second) => new(
        $"{first.Name}, and {second.Name}", at => first.Fits(at) && second.Fits(at),
        at => Instant.Later(first.Take(at), second.Take(at)));
}
