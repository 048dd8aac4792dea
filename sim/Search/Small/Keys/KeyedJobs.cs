using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Small.Keys;

/// <summary>The jobs that the key makes, one after another. A model of the leading gate takes them to
/// datacenters, and the real <see cref="KeyWithdrawals"/> gives them up.</summary>
internal sealed class KeyedJobs : IPendingJobs
{
    /// <summary>The module has room for so many jobs.</summary>
    public const int TracedMax = 6;

    private readonly KeyWorld _world;
    private readonly List<JobId> _made = [];
    private readonly HashSet<(string Action, SlotKey Slot, int View)> _sent = [];
    private readonly KeyWithdrawals _withdrawals;

    public KeyedJobs(KeyWorld world)
    {
        (_world, _withdrawals) = (world, new KeyWithdrawals(this, world.Config, LedgerWorld.Resend));
        Datacenters = [new(world, "x"), new(world, "y")];
    }

    public List<KeyedDatacenter> Datacenters { get; }

    public Instant NextDeadline =>
        Instant.Sooner(_withdrawals.NextDeadline, Datacenters.Min(dc => dc.NextDeadline));

    public int Count => _made.Count;

    public JobId Last => _made.LastOrDefault();

    public LedgerJob? Open => _world.Ledger.Live.FirstOrDefault();

    /// <summary>Of a slot, only one entry at a time is on its way.</summary>
    public bool CanDrive =>
        Open is not null && _world.Log.HasRoom && !_world.Log.Proposed.Any(one => one is IAboutSlot);

    public bool IsAsking => CanDrive && Slot.Stage == SlotStage.Assigned;

    public bool IsRunning => Open is not null && Datacenters.Exists(dc => dc.HasStarted(SlotKey));

    private LedgerSlot Slot => Open!.Slots[0];

    private SlotKey SlotKey => Slot.KeyIn(Open!.Id);

    /// <summary>The module numbers jobs from 1, and has 0 for none.</summary>
    public int NumberOf(JobId? job) => job is { } id ? _made.IndexOf(id) + 1 : 0;

    public PendingJob? Find(JobId job, Instant now) =>
        _world.Ledger.TryGet(job, out var found) && _world.Ledger.IsPending(found)
            ? new PendingJob(
                _world.Wall - found.Submitted, IsCancelling: false,
                IsAboutToSettle: _world.Log.Proposed.Any(command => command is JobCommand.SlotStarting))
            : null;

    /// <summary>Takes the next step of the open job.</summary>
    public void Drive(Rng dice, bool mayEnd)
    {
        var (key, dc) = (SlotKey, Datacenters.Find(one => one.Name == Slot.Datacenter));
        if (dc is null)
        {
            // The module has only one first choice, because all datacenters are alike until then.
            var name = (_made.Count, key.Epoch) == (1, 0) ? Datacenters[0].Name : dice.Pick(Datacenters).Name;
            Propose("Assign", new JobCommand.SlotAssigned(key with { Epoch = key.Epoch + 1 }, name), name);
        }
        else if (dc.HasRefused(key)) Release("OnRefused");
        else if (!dc.HasReserved(key)) Send("SendReserve", dc, dc.OnReserve);
        else if (Slot.Stage == SlotStage.Assigned) Propose("OnReserved", new JobCommand.SlotStarting(key));
        else if (!dc.HasStarted(key) || !mayEnd) Send("SendStart", dc, dc.OnStart);
        else Propose(
            "OnFinished", new JobCommand.SlotReported(key, new SlotOutcome(SlotState.Completed, "done", [])));
    }

    public void Release(string action) => Propose(action, new JobCommand.SlotReleased(SlotKey, action));

    public void GiveUp() => Step(new WithdrawalInput.Unplaceable(Open!.Id, "no datacenter"));

    public void OnCommitted(JobId id, JobCommand command, bool isApplied, bool isLed)
    {
        if (command is JobCommand.JobRefused) return;
        if (command is JobCommand.JobCreated && isApplied) _made.Add(id);
        if (command is JobCommand.JobWithdrawn && isApplied) _world.Rules.Meet(KeyWorld.Withdrawn);
        var key = _world.Standing switch
        {
            { Standing: KeyStanding.Free } => "free",
            { Standing: KeyStanding.Expired } => "gone",
            { Entry.Status: IdempotencyStatus.Pending } => "pending",
            _ => "committed",
        };
        var stage = Open is not null
            ? $"{Slot.Stage}".ToLowerInvariant()
            : key == "free" ? "withdrawn" : "done";
        _world.Rules.Spec.Step("Commit", _made.Count, x: key, y: stage);
        if (!isLed) return;
        Step(command is JobCommand.JobWithdrawn withdrawn
            ? new WithdrawalInput.Committed(withdrawn.Job)
            : new WithdrawalInput.Changed(id));
    }

    public void OnNewLeader()
    {
        Step(new WithdrawalInput.Left(Last));
        if (_made.Count > 1) Step(new WithdrawalInput.Left(_made[^2]));
        if (Open is { } job) Step(new WithdrawalInput.Changed(job.Id));
    }

    public void Tick()
    {
        if (_withdrawals.NextDeadline <= _world.Now) Step(new WithdrawalInput.Tick());
        Datacenters.ForEach(dc => dc.Tick());
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        _withdrawals.AddTo(ref fingerprint);
        foreach (var dc in Datacenters) dc.AddTo(ref fingerprint);
    }

    private void Propose(string action, JobCommand command, string datacenter = "")
    {
        _world.Propose(command);
        _world.Rules.Spec.Step(action, _made.Count, x: datacenter);
    }

    private void Send(string action, KeyedDatacenter to, Action<LedgerJob, SlotKey, int> arrive)
    {
        var (job, key, fence) = (Open!, SlotKey, _world.View);
        if (_sent.Add((action, key, fence))) _world.Rules.Spec.Step(action, _made.Count);
        _world.Send(to.Link, $"{action} {key}, fence {fence}", () => arrive(job, key, fence));
    }

    private void Step(WithdrawalInput input)
    {
        foreach (var (job, reason) in _world.Step(_withdrawals, input).Effects)
        {
            if (_world.Propose(new JobCommand.JobWithdrawn(job, reason)))
                _world.Rules.Spec.Step("Withdraw", NumberOf(job));
            else Step(new WithdrawalInput.NotProposed(job));
        }
    }
}
