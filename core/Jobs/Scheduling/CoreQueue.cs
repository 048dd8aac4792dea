using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Turn = (Hyperscale.Det.Kernel.WallTime, Hyperscale.Det.Kernel.Ids.SlotKey);

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>What a slot waits for besides its own cores.</summary>
public enum OtherSlots : byte
{
    /// <summary>Its job has no other datacenter.</summary>
    None,

    /// <summary>They have their cores, or expect them by now.</summary>
    Ready,
    Later,

    /// <summary>They wait for workers.</summary>
    Stuck,
}

/// <summary>The reserved slots of a datacenter by the submission of their jobs.</summary>
/// <remarks>Slots of one shape stand in one line. If the shortest of a line does not fit, none does. So a
/// plan costs as much as there are shapes, however long the queue is.</remarks>
[Fingerprinted]
public sealed partial class CoreQueue
{
    private readonly SortedMap<Turn, CoreAsk> _inOrder = [];
    [NotInFingerprint("follows from _inOrder")]
    private readonly SortedMap<SlotKey, (CoreAsk Ask, OtherSlots Others)> _bySlot = [];
    [NotInFingerprint("follows from _inOrder")]
    private readonly SortedMap<(OtherSlots Others, ulong Shape), Line> _lines = [];
    private readonly DeadlineQueue<SlotKey> _readyAt = new();

    public IReadOnlyCollection<CoreAsk> InOrder => _inOrder.Values;

    /// <summary>When the other datacenters of one more slot should have cores.</summary>
    public Instant NextReady => _readyAt.NextDeadline;

    [field: NotInFingerprint("follows from _inOrder")]
    public WaitingWork Work { get; private set; }

    /// <summary>Whether a slot belongs to a job with several datacenters.</summary>
    public bool HasSlotsWithOthers => _lines.Count > 0 && _lines.KeyMax.Others != OtherSlots.None;

    public CoreAsk? Find(SlotKey slot) => _bySlot.GetValueOrDefault(slot).Ask;

    public OtherSlots GetOthers(SlotKey slot) => _bySlot[slot].Others;

    /// <summary>Adds the slot, or replaces it.</summary>
    public void Set(CoreAsk ask, Instant now)
    {
        Remove(ask.Slot);
        var others = ask.OthersAt is not { } at ? OtherSlots.None
            : at <= now ? OtherSlots.Ready
            : at == Instant.Never ? OtherSlots.Stuck : OtherSlots.Later;
        if (others == OtherSlots.Later) _readyAt.Set(ask.Slot, ask.OthersAt!.Value);
        _inOrder.Add(ask.Turn, ask);
        _bySlot.Add(ask.Slot, (ask, others));
        if (!_lines.TryGetValue((others, ask.Job.Shape), out var line))
            _lines.Add((others, ask.Job.Shape), line = new Line());
        line.InOrder.Add(ask.Turn, ask);
        line.ByLength.Add((ask.Job.Length, ask.Slot), ask);
        Work = Work.Add(ask.Job.Whole);
    }

    public void Remove(SlotKey slot)
    {
        if (!_bySlot.Remove(slot, out var known)) return;
        var (ask, line) = (known.Ask, _lines[(known.Others, known.Ask.Job.Shape)]);
        _readyAt.Remove(slot);
        _inOrder.Remove(ask.Turn);
        line.InOrder.Remove(ask.Turn);
        line.ByLength.Remove((ask.Job.Length, slot));
        if (line.InOrder.Count == 0) _lines.Remove((known.Others, ask.Job.Shape));
        Work = Work.Add(ask.Job.Whole, sign: -1);
    }

    public void PassUntil(Instant now)
    {
        while (_readyAt.TryPop(now, out var slot)) Set(_bySlot[slot].Ask, now);
    }

    /// <summary>The slots of these kinds that fit, oldest first. The queue must not change meanwhile.
    /// </summary>
    /// <param name="fits">May refuse ever more, but never accept again what it has refused.</param>
    public IEnumerable<CoreAsk> List(OtherSlots first, OtherSlots last, Func<CoreAsk, bool> fits)
    {
        SortedMap<Turn, (Line Line, IEnumerator<CoreAsk> Asks, Duration? TooLong)> heads = [];
        foreach (var (key, line) in _lines)
            if (key.Others >= first && key.Others <= last)
                Advance(line, line.InOrder.Values.GetEnumerator(), null);
        while (heads.Remove(heads.KeyMin, out var head))
        {
            var (line, rest, tooLong) = head;
            if (fits(rest.Current)) yield return rest.Current;
            else if (line.Shortest.Job.Length < rest.Current.Job.Length && fits(line.Shortest))
                tooLong = rest.Current.Job.Length;
            else continue;
            Advance(line, rest, tooLong);
        }

        void Advance(Line line, IEnumerator<CoreAsk> rest, Duration? tooLong)
        {
            while (rest.MoveNext())
            {
                if (rest.Current.Job.Length >= tooLong) continue;
                heads.Add(rest.Current.Turn, (line, rest, tooLong));
                return;
            }
        }
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_inOrder.Count == _bySlot.Count);
        Invariant.Holds(_inOrder.Count == _lines.Values.Sum(line => line.ByLength.Count));
        Invariant.Holds(
            Work == InOrder.Aggregate(default(WaitingWork), (sum, ask) => sum.Add(ask.Job.Whole)));
    }

    private sealed class Line
    {
        public SortedMap<Turn, CoreAsk> InOrder { get; } = [];

        public SortedMap<(Duration, SlotKey), CoreAsk> ByLength { get; } = [];

        public CoreAsk Shortest => ByLength[ByLength.KeyMin];
    }
}
