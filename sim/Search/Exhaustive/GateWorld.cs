using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>What surrounds the explored gates: one submission, a manager that takes every slot, and the
/// numbered letters between them all.</summary>
internal sealed class GateWorld(int gates)
{
    public const int Manager = GateBounds.GatesMax;
    public const int Client = Manager + 1;

    private const string Datacenter = "dc-a";
    private const int Cores = 8;

    /// <summary>The nodes, by number.</summary>
    public static readonly NodeId[] Names =
    [
        .. Enumerable.Range(1, GateBounds.GatesMax).Select(number => NodeId.Of($"gate-{number}")),
        NodeId.Of($"{Datacenter}/manager-1"),
        NodeId.Of("client-1"),
    ];

    public static readonly IdempotencyKey Key = IdempotencyKey.Of("client-1", 1, nonce: 7);

    private static readonly WorkflowSpec Workflow = new(
        "only", WorkflowKind.Exec, 1, Duration.FromSeconds(1), Duration.FromSeconds(60), null, null, [], null,
        new ExecSpec(["true"]), null);

    public static readonly ClientRequest.SubmitJob Submission = new(
        new JobSpec("job", new DatacenterChoice(1, [], []), null, null, null, null, [], [Workflow]), Key);

    /// <summary>Every gate gets it right after its start.</summary>
    public static readonly Message.ManagerHeartbeat Heartbeat = new(
        Datacenter, new BootId(1), Version: 1, IsPrimary: true, View: 1, Workers: 1, Cores, Cores, Cores, 0)
    {
        Capacity = HeartbeatCapacity.None,
        Free = CoresByWorker.Of([Cores]),
    };

    private readonly Dictionary<ulong, int> _numbers = [];
    private readonly List<GateLetter> _letters = [];
    private readonly FieldWriter _writer = new();

    public Topology Topology { get; } = new(
        "exhaust", Names[..gates], [new DatacenterTopology(Datacenter, [Names[Manager]])], LedgerGroups: 1);

    public GateLetter this[int letter] => _letters[letter];

    /// <summary>Equal letters have the same number. The receiver gets what the bytes decode to.</summary>
    public int NumberOf(int from, int to, Message message)
    {
        _writer.Clear();
        MessageCodec.Encode(message, _writer);
        var print = default(Fingerprint);
        print.Add((long)from);
        print.Add((long)to);
        print.Add(_writer.Written);
        if (_numbers.TryGetValue(print.Value, out var number)) return number;

        Invariant.Holds(MessageCodec.TryDecode(_writer.ToArray(), out var decoded, out _));
        int? answer = AnswerTo(message) is { } told ? NumberOf(Manager, from, told) : null;
        _letters.Add(new GateLetter(from, to, decoded!, answer));
        return _numbers[print.Value] = _letters.Count - 1;
    }

    // This manager checks neither keys nor fences, so it cannot hide a mistake of the gates.
    private static Message? AnswerTo(Message command) => command switch
    {
        Message.ReserveSlot reserve => new Message.SlotReserved(reserve.Slot, Duration.Zero),
        Message.StartSlot start => new Message.SlotStarted(start.Slot),
        _ => null,
    };
}

/// <param name="Answer">The letter with the manager's answer; null if there is none.</param>
internal sealed record GateLetter(int From, int To, Message Message, int? Answer)
{
    /// <summary>The connection of a letter to a gate. No gate writes to itself, so the manager has that
    /// place.</summary>
    public int Link => LinkOf(From == GateWorld.Manager ? To : From, To);

    public static int LinkOf(int from, int to) => (to * GateBounds.GatesMax) + from;

    public override string ToString() => $"{GateWorld.Names[From]} -> {GateWorld.Names[To]} " + Message switch
    {
        Message.Replication batch =>
            string.Join(", ", batch.Messages.Select(one => Letter.Describe(one.Message))),
        Message.ClientCall call => call.Request.GetType().Name,
        Message.ClientAnswer answer => answer.Response.GetType().Name,
        _ => Message.GetType().Name,
    };
}
