using CsCheck;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Membership;

/// <summary>Any history of one member that is told anything.</summary>
public sealed class SwimHistoryTests
{
    private static readonly NodeId[] Names = [.. "abcd".Select(c => NodeId.Of($"{c}"))];

    private static readonly Gen<NodeId> Node = Gen.OneOf(
        Gen.OneOf([.. Names.Select(Gen.Const)]), Gen.Const(NodeId.Of("stranger")));

    private static readonly Gen<Incarnation> Claim = Gen.Select(
        Gen.Frequency(
            (8, Gen.Long[0, 3]),
            (4, Gen.Long[0, 3].Select(n => n + (2L << 32))),
            (1, Gen.Const(Incarnation.NumberMax))),
        Gen.ULong[1, 3],
        (number, boot) => new Incarnation(number, new BootId(boot)));

    private static readonly Gen<(NodeId From, SwimMessage? Message, Duration After)> Happening = Gen.Select(
        Node,
        Gen.Frequency(
            (2, SwimGens.MessageOf(Node, Claim).Select(message => (SwimMessage?)message)),
            (1, Gen.Const((SwimMessage?)null))),
        Gen.Frequency(
            (6, Gen.Long[0, 1_000_000_000]), (1, Gen.Long[0, 100_000_000_000])).Select(n => new Duration(n)),
        (from, message, after) => (from, (SwimMessage?)message, after));

    [Fact]
    public void A_member_that_is_told_anything_keeps_its_rules_and_its_order() =>
        Happening.List[0, 80].Sample(
            history =>
            {
                var (one, other) = (new Swim(Config()), new Swim(Config()));
                var outbox = new Outbox<SwimEffect>();
                var now = Instant.Zero;
                Step(new SwimInput.Started(new BootId(2), 5));
                foreach (var (from, message, after) in history)
                {
                    now += after;
                    Step(message is null
                        ? new SwimInput.Tick()
                        : new SwimInput.Received(from, message));
                }

                void Step(SwimInput input)
                {
                    var before = Names[1..].Select(ViewOf).ToList();
                    var own = one.Own;
                    outbox.Clear();
                    one.Step(input, now, outbox);
                    one.CheckInvariants();
                    other.Step(input, now, new Outbox<SwimEffect>());
                    Assert.Equal(Print(one), Print(other));
                    Assert.True(one.Own >= own);
                    Assert.Equal(new BootId(2), one.Own.Boot);
                    foreach (var (view, old) in Names[1..].Select(ViewOf).Zip(before))
                        Assert.True(view.CompareTo(old) >= 0, $"from {old} to {view}");
                    // Nobody is suspected who was not alive before.
                    foreach (var changed in outbox.Effects.OfType<SwimEffect.MemberChanged>())
                    {
                        var place = Array.IndexOf(Names, changed.Node) - 1;
                        if (before[place].Item2 != MemberState.Unconfirmed) continue;
                        Assert.NotEqual(MemberState.Suspect, changed.State);
                        before[place] = (default, changed.State);
                    }

                    JudgeEffects(outbox, one);
                }

                (Incarnation, MemberState) ViewOf(NodeId node) =>
                    (one.IncarnationOf(node), one.StateOf(node));
            },
            iter: 600);

    private static void JudgeEffects(Outbox<SwimEffect> outbox, Swim swim)
    {
        foreach (var effect in outbox.Effects)
        {
            var (to, message) = effect switch
            {
                SwimEffect.SendDatagram datagram => (datagram.To, datagram.Message),
                SwimEffect.SendStream stream => (stream.To, stream.Message),
                _ => (Names[1], null),
            };
            Assert.Contains(to, Names[1..]);
            if (message is null) continue;
            Assert.DoesNotContain(message.Updates, update => update.State == MemberState.Unconfirmed);
            Assert.True(message.Incarnation <= swim.Own);
            var bytes = message.Updates.Sum(SwimFields.BytesMaxOf);
            if (effect is SwimEffect.SendDatagram) Assert.InRange(bytes, 0, SwimFields.UpdatesBytesMax);
        }
    }

    private static SwimConfig Config() => SwimConfig.Default(Names[0], Names);

    private static ulong Print(Swim swim)
    {
        var fingerprint = default(Fingerprint);
        swim.AddTo(ref fingerprint);
        return fingerprint.Value;
    }
}
