using System.Diagnostics;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Small.Keys;

/// <summary>One key that clients submit again and again at two gates, with two job files.</summary>
internal sealed class KeyWorld : LedgerWorld
{
    public const string Withdrawn = "a job is withdrawn";

    private const string Postponed = "a submission waits for the lease";

    public static readonly string[] Counted =
    [
        KeyTruth.OneJob, KeyTruth.TrueAnswer, KeyTruth.OneReply, KeyTruth.WithdrawsInTime, KeyTruth.Expires,
        EntryLost, LogFull, Withdrawn, Postponed, KeyTruth.FromCache, KeyedDatacenter.KeyTaken,
        KeyTruth.WaitsIfRoom,
    ];

    public static readonly IdempotencyKey Key = IdempotencyKey.Of("client", 1, 0);

    private readonly GateKeys[] _gates;
    private readonly KeySettings _settings;
    private bool _isOverloaded;
    private long _calls;

    public KeyWorld(KeySettings settings, Rules rules)
        : base(rules)
    {
        _settings = settings;
        rules.Spec.Begin("Idempotency", $"MaxJobs={KeyedJobs.TracedMax}");
        (Log, Truth) = (new(settings.Room, rules), new KeyTruth(this));
        (_gates, Jobs) = ([NewGate(0), NewGate(1)], new KeyedJobs(this));
        OfferMessages();
        Offer("time passes", 8, dice => Pass(Second * dice.Between(1, 8)));
        Offer("the gates commit", 25, () => !Log.IsEmpty, _ => Commit(isLed: true), 2);
        Offer("the job goes on", 25, () => Jobs.CanDrive, dice => Jobs.Drive(dice, dice.Chance(1, 3)), 3);
        Offer("the lease returns", 6, () => !HasLease, _ => HasLease = true);
        Offer("the lease ends", 2, _ => HasLease = false);
        Offer("another gate leads", 3, dice => ChangeLeader(dice.Between(0, Log.Count)));
        Offer("the other gate restarts", 1, _ => RestartFollower());
        Offer("a datacenter stays silent", 3, () => Jobs.IsAsking, _ => Jobs.Release("OnSilence"));
        Offer("no datacenter takes the job", 2, () => Jobs.Open is not null, _ => Jobs.GiveUp());
        Offer("a datacenter is full", 2, dice => dice.Pick(Jobs.Datacenters).RefusesNext = true);
        Offer("reservations expire", 3, dice => dice.Pick(Jobs.Datacenters).ExpireReservations());
        foreach (var gate in (int[])[0, 1])
        {
            Offer(
                $"a client submits at {gate}", 8, () => true, dice => Submit(gate, dice.Pick(settings.Files)),
                gate);
        }

        if (!settings.IsBusy) return;
        Offer("the log of the gates is full", 2, _ => Log.IsCrowded = true);
        Offer("the log of a datacenter is full", 4, dice => dice.Pick(Jobs.Datacenters).IsLogFull = true);
        Offer("the gates are overloaded", 2, _ => _isOverloaded = true);
        Offer("all have room", 6, _ => MakeRoom());
        Offer("another key is submitted", 6, () => Truth.HasRoom, _ => SubmitOtherKey());
        Offer("the leader stops", 2, dice => StopLeader(dice.Between(0, Log.Count)));
    }

    public IdempotencyConfig Config => _settings.Config;

    public KeyedJobs Jobs { get; }

    public JobLedger Ledger { get; } = new(endedPerGroupMax: 1000);

    public ModelLog<JobCommand> Log { get; }

    public KeyTruth Truth { get; }

    public int View { get; private set; }

    /// <summary>Whether the leader has its lease.</summary>
    public bool HasLease { get; set; } = true;

    public KeyFinding Standing => Ledger.Look(0, Key);

    public override int Length => 120;

    public override string Settings => $"{_settings}";

    public override Instant NextDeadline =>
        Instant.Sooner(_gates.Min(gate => gate.NextDeadline), Jobs.NextDeadline);

    private int Leader => View % 2;

    /// <summary>The connection from this gate to the other one.</summary>
    public static string LinkFrom(int gate) => $"gate {gate} > gate {1 - gate}";

    public static PayloadFingerprint FingerprintOf(string payload) => new(0, payload[0]);

    public static string PayloadOf(PayloadFingerprint fingerprint) => $"{(char)fingerprint.Low}";

    /// <inheritdoc cref="KeyedJobs.NumberOf"/>
    public int NumberOf(JobId? job) => Jobs.NumberOf(job);

    public bool Propose(JobCommand command)
    {
        if (!Log.HasRoom) Rules.Meet(LogFull);
        return Log.TryPropose(command, Wall);
    }

    /// <param name="from">The gate that has forwarded it; the default for a client.</param>
    public void Submit(int gate, string payload, NodeId from = default)
    {
        var (caller, fingerprint) = (new Caller(from, ++_calls), FingerprintOf(payload));
        var hasRoom = Truth.HasRoom;
        Truth.OnSubmitted(caller, payload);
        var verdict = Step(gate, new KeyInput.Submitted(caller, Key, fingerprint, !_isOverloaded));
        if (verdict == KeyVerdict.Duplicate && !Truth.IsSettled)
            Truth.RequireWait(Truth.IsWaiting(caller), hasRoom && !_isOverloaded && Config.WaitForPending);
        var isKept = verdict == KeyVerdict.Free
            ? !_isOverloaded && TakeKey(gate, caller, payload, hasRoom)
            : verdict is KeyVerdict.Duplicate or KeyVerdict.Refused;
        if (!isKept) Truth.OnPassedOn(caller);
        if (verdict == KeyVerdict.Unsure) Rules.Meet(Postponed);
        if (verdict == KeyVerdict.Misdirected && caller.IsLocal)
        {
            var self = NodeId.Of($"gate-{gate}");
            Send(LinkFrom(gate), $"{payload} is forwarded", () => Submit(1 - gate, payload, self));
        }
    }

    public void Commit(bool isLed)
    {
        var (command, stamp) = Log.Commit();
        var wasHeld = Standing.Standing == KeyStanding.Held;
        var isApplied = Ledger.Apply(0, Log.Op, stamp, command) == JobVerdict.Applied;
        var job = command is JobCommand.JobCreated ? new JobId(0, Log.Op) : Jobs.Last;
        // An entry that only forgets the job of an expired key is not in the module.
        if (command is not JobCommand.KeysExpired || wasHeld)
            Jobs.OnCommitted(job, command, isApplied, isLed);
        Truth.Judge();
        Ledger.CheckInvariants();
        KeyInput? input = command switch
        {
            JobCommand.JobCreated created => new KeyInput.EntryCommitted(created.Reserved!, job),
            JobCommand.JobRefused refused => new KeyInput.EntryCommitted(refused.Reserved, null),
            JobCommand.KeysExpired => new KeyInput.ExpiryCommitted(0),
            _ when !isApplied => null,
            JobCommand.JobWithdrawn withdrawn => new KeyInput.JobWithdrawn(Key, withdrawn.Reason),
            _ => new KeyInput.JobChanged(Key),
        };
        if (isLed && input is not null) Step(Leader, input);
    }

    /// <param name="kept">How many of the proposed entries survive.</param>
    public void ChangeLeader(long kept)
    {
        View++;
        Step(1 - Leader, new KeyInput.LeadLost(0));
        Rules.Meet(EntryLost, Log.ChangeLeader(kept, () => Commit(isLed: false)));
        Rules.Spec.Step("ViewChange");
        Step(Leader, new KeyInput.LeadWon(0));
        Jobs.OnNewLeader();
    }

    public void RestartFollower() => _gates[1 - Leader] = NewGate(1 - Leader);

    public override void Pass(Duration time)
    {
        var wasFree = Log.IsEmpty && Log.HasRoom;
        base.Pass(time);
        if (wasFree && Log.IsEmpty) Truth.OnNothingProposed();
    }

    /// <summary>A client submits until the key has expired.</summary>
    public override void Finish()
    {
        var dice = new Rng(0);
        MakeRoom();
        HasLease = true;
        for (var round = 0; round < 100 && Standing.Standing != KeyStanding.Expired; round++)
        {
            if (round % 10 == 0) Submit(Leader, "p");
            Settle();
            if (Jobs.CanDrive) Jobs.Drive(dice, mayEnd: true);
            if (round % 10 == 9) Jobs.Datacenters.ForEach(dc => dc.ExpireReservations());
            Settle();
            if (Jobs.Open is null || round % 5 == 4) Pass(Second * 2);
        }

        Pass(Config.PendingWaitTimeout + Config.RejectedTtl + Config.CleanupInterval);
        Truth.JudgeEnd(Jobs.Datacenters);
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        base.AddTo(ref fingerprint);
        fingerprint.Add((long)View);
        fingerprint.Add(HasLease);
        Log.AddTo(ref fingerprint);
        Ledger.AddTo(ref fingerprint);
        Truth.AddTo(ref fingerprint);
        foreach (var gate in _gates) gate.AddTo(ref fingerprint);
        Jobs.AddTo(ref fingerprint);
    }

    protected override void Tick()
    {
        Jobs.Tick();
        foreach (var gate in (int[])[0, 1])
            if (_gates[gate].NextDeadline <= Now) Step(gate, new KeyInput.Tick());
    }

    private GateKeys NewGate(int gate) => new(new GateView(this, gate), Config, KeyTruth.WaitersMax);

    private void Settle()
    {
        DeliverAll();
        while (!Log.IsEmpty) Commit(isLed: true);
    }

    private void MakeRoom()
    {
        Log.IsCrowded = false;
        _isOverloaded = false;
        Jobs.Datacenters.ForEach(dc => dc.IsLogFull = false);
    }

    /// <summary>Its entry is never committed, so its caller waits as long as it may.</summary>
    private void SubmitOtherKey()
    {
        var caller = new Caller(default, ++_calls);
        var wanted = new IdempotencyReservedEvent(
            IdempotencyKey.Of($"client-{_calls}", 1, 0), FingerprintOf("o"), NodeId.Of($"gate-{Leader}"));
        Truth.OnSubmitted(caller, "o");
        Step(Leader, new KeyInput.Checked(caller, wanted, null));
    }

    private void StopLeader(long kept)
    {
        Step(Leader, new KeyInput.Stopping());
        Truth.RequireAllAnswered();
        _gates[Leader] = NewGate(Leader);
        ChangeLeader(kept);
    }

    private bool TakeKey(int gate, Caller caller, string payload, bool hasRoom)
    {
        var wanted = new IdempotencyReservedEvent(Key, FingerprintOf(payload), NodeId.Of($"gate-{gate}"));
        JobId? job = payload == KeySettings.Invalid ? null : new JobId(0, Log.NextOp);
        var isReserved = Step(gate, new KeyInput.Checked(caller, wanted, job)) == KeyVerdict.Reserved;
        Truth.RequireWait(isReserved, hasRoom);
        if (!isReserved) return false;
        JobCommand entry = job is null
            ? new JobCommand.JobRefused(wanted, "invalid")
            : new JobCommand.JobCreated(
                JobOf(1, 1), wanted, new JobTerms(0, 0, 1, null, LateResultPolicy.LogOnly));
        if (!Propose(entry))
        {
            Step(gate, new KeyInput.NotProposed(Key, job));
            return false;
        }

        if (job is null || Jobs.Count == KeyedJobs.TracedMax) Rules.Spec.End();
        Rules.Spec.Step("Submit", x: payload);
        return true;
    }

    private KeyVerdict Step(int gate, KeyInput input)
    {
        var step = Step(_gates[gate], input, $"gate {gate}");
        foreach (var effect in step.Effects)
        {
            if (effect is KeyEffect.Answer(var caller, var says)) Answer(gate, caller, says);
            if (effect is not KeyEffect.ProposeExpiry(var group, var retention)) continue;
            if (!Propose(new JobCommand.KeysExpired(retention)))
                Step(gate, new KeyInput.ExpiryNotProposed(group));
            else if (Standing.Standing == KeyStanding.Held) Rules.Spec.Step("Expire");
        }

        return step.Verdict;
    }

    private void Answer(int gate, Caller caller, KeyAnswer says)
    {
        var payload = FingerprintOf(Truth.OnAnswered(caller, says, isSure: gate == Leader && HasLease));
        var seen = says switch
        {
            KeyAnswer.Accepted accepted => new KeyInput.AnswerSeen(Key, payload, accepted.Job, ""),
            KeyAnswer.Rejected rejected => new KeyInput.AnswerSeen(Key, payload, null, rejected.Reason),
            KeyAnswer.Pending or KeyAnswer.Reused or KeyAnswer.Expired or KeyAnswer.Unavailable
                or KeyAnswer.Unknown => null,
            _ => throw new UnreachableException($"unhandled {says}"),
        };
        if (caller.IsLocal || seen is null) return;
        Send(LinkFrom(gate), $"{says} for {PayloadOf(payload)} goes back", () => Step(1 - gate, seen));
    }

    private sealed class GateView(KeyWorld world, int gate) : IKeyLedger
    {
        public int Groups => 1;

        public int GroupOf(IdempotencyKey key) => 0;

        public KeyIndex? KeysOf(int group) => world.Ledger.KeysOf(group);

        public bool Leads(int group) => world.Leader == gate;

        public bool HasLease(int group, Instant now) => Leads(group) && world.HasLease;

        public WallTime WallAt(Instant now) => world.Wall;
    }
}
