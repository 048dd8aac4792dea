using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Nodes.Gates;
using Barrier = Hyperscale.Det.Nodes.Barrier;

namespace Hyperscale.Det.Tests.Core.Nodes.Journals;

public sealed class StepFingerprintsTests
{
    private readonly StepFingerprints _fingerprints = new();

    [Fact]
    public void Effects_that_differ_in_anything_have_other_fingerprints()
    {
        List<NodeEffect> effects =
        [
            .. from a in (int[])[0, 1]
               from b in (int[])[0, 1]
               from c in (int[])[0, 1]
               from effect in EffectsOf(a, b, c).Concat(a == 0 ? EffectsOf(b, c) : [])
               select effect,
        ];

        var first = effects.ConvertAll(effect => Of(effect));

        Assert.Distinct(first);
        Assert.Equal(first, effects.AsEnumerable().Reverse().Select(effect => Of(effect)).Reverse());
        Assert.NotEqual(Of(effects[0], effects[1]), Of(effects[1], effects[0]));
    }

    [Fact]
    public void An_input_has_the_same_fingerprint_each_time_and_another_input_has_not()
    {
        var first = _fingerprints.OfInput(new NodeInput.Durable(1));

        Assert.NotEqual(first, _fingerprints.OfInput(new NodeInput.Durable(2)));
        Assert.Equal(first, _fingerprints.OfInput(new NodeInput.Durable(1)));
    }

    [Fact]
    public void A_new_job_changes_the_fingerprint_of_its_gate()
    {
        var gate = new GateBench(GateBench.OneManagerEach);
        var before = StepFingerprints.OfState(gate.Gate);

        gate.Run(Specs.Job());

        Assert.NotEqual(before, StepFingerprints.OfState(gate.Gate));
    }

    private static NodeEffect[] EffectsOf(int a, int b, int c) =>
    [
        new NodeEffect.Send(NodeId.Of($"gate-{a}"), new Message.ReplicaHeartbeat(b), (Barrier)c),
        new NodeEffect.Reply(a, new ClientResponse.NotFound(new JobId(0, 1 + b)), (Barrier)c),
        new NodeEffect.UseFile(new FileEffect.WritePiece(new(new string('a', 64), 9 + a), b, Bytes(c))),
        new NodeEffect.StartWorkload(
            new AttemptKey(new SlotKey(new JobId(0, 1), 0, 1), a, 1), Specs.Job(cores: 1 + b).Workflows[0],
            c == 0 ? null : 1),
    ];

    private static NodeEffect[] EffectsOf(int a, int b) =>
    [
        new NodeEffect.SendDatagram(NodeId.Of($"gate-{a}"), new Message.ReplicaHeartbeat(b)),
        new NodeEffect.Append(new WalRecord(WalRecordKind.LogEntry, Bytes((2 * a) + b))),
        new NodeEffect.Snapshot(a, Bytes(b)),
        new NodeEffect.RenewLease(new Instant((2 * a) + b)),
    ];

    private static byte[] Bytes(int value) => [(byte)value];

    private ulong Of(params NodeEffect[] effects)
    {
        var outbox = new Outbox<NodeEffect>();
        foreach (var effect in effects) outbox.Emit(effect);
        return _fingerprints.OfEffects(outbox);
    }
}
