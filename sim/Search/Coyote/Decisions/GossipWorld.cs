using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers.Beliefs;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Small;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>The gossip of two managers about one worker, and what a gate makes of it. A third
/// manager has told manager 0 of itself, and is gone.</summary>
internal sealed class GossipWorld : LedgerWorld
{
    // Far fewer than a stale view needs to expire.
    private const int RoundsToAgree = 3;

    private static readonly NodeId[] Names = [NodeId.Of("manager-0"), NodeId.Of("manager-1")];
    private static readonly NodeId Gone = NodeId.Of("manager-2");
    private static readonly NodeId Worker = NodeId.Of("worker");

    private readonly ManagerResourceGossip[] _managers = new ManagerResourceGossip[Names.Length];
    private readonly int[] _lives = new int[Names.Length];
    private readonly KnownViews[] _views = new KnownViews[Names.Length];
    private readonly DatacenterPressure _gate = new();
    private readonly KnownPressure _pressure = new();
    private readonly LateNews _late;
    private long _heartbeats;
    private bool _isPressed;

    public GossipWorld(LateNews late, Rules rules)
        : base(rules)
    {
        _late = late;
        Restart(0);
        Restart(1);
        Step(0, new GossipInput.Gossiped(Gone, [new(Gone, new StateVersion(1, 1), [], Duration.Zero)]));
        Report(Names.Length);
        ChangeUse();
    }

    public override int Length => 0;

    public override string Settings => $"late: {_late}";

    public override Instant NextDeadline => _managers.Min(manager => manager.NextDeadline);

    private double CpuPercent => _isPressed ? 95 : 10;

    public static string LinkToPeer(int from, int life) =>
        $"manager {from}, life {life} > manager {1 - from}";

    public static string LinkToGate(int from) => $"manager {from} > gate";

    public void ChangeUse()
    {
        _isPressed = !_isPressed;
        Rules.Promises!.Tell(new GossipConverges.Differs("the worker has news"));
        // The heartbeat to the other manager is lost.
        Report(managers: 1);
    }

    public void Restart(int manager)
    {
        _managers[manager] = new ManagerResourceGossip(Names[manager], [.. Names, Gone], workersMax: 1);
        _views[manager] = new KnownViews(Names[manager]);
        Step(manager, new GossipInput.Started(new BootId((ulong)++_lives[manager]), Seed: 1));
    }

    public override void Finish()
    {
        GossipUntil(Now + (GossipRounds.Interval * RoundsToAgree));
        var difference = Difference();
        GossipUntil(Now + ManagerClusterResourceView.Staleness);
        if (_managers.Any(manager => manager.Views(Now).Any(view => view.Manager == Gone)))
            difference ??= $"the view of {Gone} does not expire";
        Rules.Promises!.Tell<GossipConverges>(
            difference is null ? new GossipConverges.Agrees() : new GossipConverges.Differs(difference));
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        base.AddTo(ref fingerprint);
        foreach (var manager in _managers) manager.AddTo(ref fingerprint);
        _gate.AddTo(ref fingerprint);
    }

    protected override void Tick()
    {
        foreach (var manager in Enumerable.Range(0, Names.Length))
        {
            Step(manager, new GossipInput.Tick());
            Step(manager, new GossipInput.HeartbeatDue());
        }
    }

    private static string TextOf(ManagerLocalView view) =>
        $"{view.Manager} at {view.Version}, {view.Age} old, "
        + $"with {string.Join(' ', view.Workers.Select(worker => $"{worker.Usage.CpuPercent}%"))}";

    private void GossipUntil(Instant end)
    {
        while (Now < end)
        {
            Report(Names.Length);
            Pass(GossipRounds.Interval);
            DeliverAll();
        }
    }

    private void Report(int managers)
    {
        var report = new WorkerResourceReport(1, new ResourceUsage(CpuPercent, 0, 0, 0), 0, null);
        _heartbeats++;
        for (var manager = 0; manager < managers; manager++)
        {
            _views[manager].OnReported(Worker, new BootId(1), _heartbeats, report, Now);
            Step(manager, new GossipInput.WorkerReported(Worker, new BootId(1), _heartbeats, report));
        }
    }

    private void Step(int manager, GossipInput input)
    {
        if (input is GossipInput.Gossiped gossiped) _views[manager].OnGossiped(gossiped.Views, Now);
        foreach (var effect in Step(_managers[manager], input, $"manager {manager}").Effects)
        {
            if (effect is GossipEffect.Gossip(_, var views))
            {
                Judge($"{Names[manager]} tells", _views[manager].FindError(views, Now));
                Post(
                    LateNews.Gossip, LinkToPeer(manager, _lives[manager]),
                    string.Join("; ", views.Select(TextOf)),
                    () => Step(1 - manager, new GossipInput.Gossiped(Names[manager], views)));
            }

            if (effect is GossipEffect.TellGates(var known))
            {
                Judge($"{Names[manager]} tells", _views[manager].FindError(known, Now));
                Post(
                    LateNews.Heartbeats, LinkToGate(manager),
                    $"{known.Used.CpuPercent}% by {string.Join(", ", known.Versions.Entries)}",
                    () => OnHeartbeat(manager, known));
            }
        }
    }

    private void OnHeartbeat(int from, ClusterResources told)
    {
        Step(_gate, new PressureInput(Names[from], told));
        _pressure.OnHeard(Names[from], told, Now);
        Judge("the gate sees", _pressure.FindError(_gate.At(Now)?.WorstPressure, _gate.IsPressed, Now));
    }

    private void Judge(string who, string? error) =>
        Rules.Require(RightBeliefs.Rule, error is null, () => $"{who} {error}");

    private void Post(LateNews kind, string link, string name, Action arrive)
    {
        if (kind == _late) Send(link, name, arrive);
        else arrive();
    }

    private string? Difference()
    {
        foreach (var (own, manager) in _managers.Index())
        {
            var other = manager.Views(Now).FirstOrDefault(view => view.Manager == Names[1 - own]);
            if (other?.Version.Life != _lives[1 - own] || other.Age > GossipRounds.Interval * RoundsToAgree)
                return $"{Names[own]} knows nothing new of {Names[1 - own]}";
            if (other.Workers is not [var worker] || worker.Usage.CpuPercent != CpuPercent)
                return $"{Names[own]} does not know that the worker uses {CpuPercent}%";
        }

        return _gate.At(Now)?.Used.CpuPercent == CpuPercent && _gate.IsPressed == _isPressed
            ? null
            : $"the gate does not know that the worker uses {CpuPercent}%";
    }
}
