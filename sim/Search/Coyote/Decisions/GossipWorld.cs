using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Small;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>The gossip of two managers about one worker, and what a gate makes of it. A third
/// manager has told manager 0 of itself, and is gone.</summary>
internal sealed class GossipWorld : LedgerWorld
{
    private const string NewsMoveOn = "news-move-on";

    // Far fewer than a stale view needs to expire.
    private const int RoundsToAgree = 3;

    private static readonly NodeId[] Names = [NodeId.Of("manager-0"), NodeId.Of("manager-1")];
    private static readonly NodeId Gone = NodeId.Of("manager-2");
    private static readonly NodeId Worker = NodeId.Of("worker");

    private readonly ManagerResourceGossip[] _managers = new ManagerResourceGossip[Names.Length];
    private readonly int[] _lives = new int[Names.Length];
    private readonly DatacenterPressure _gate = new();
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
        Report();
    }

    public void Restart(int manager)
    {
        _managers[manager] = new ManagerResourceGossip(Names[manager], [.. Names, Gone], workersMax: 1);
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
            Report();
            Pass(GossipRounds.Interval);
            DeliverAll();
        }
    }

    private void Report()
    {
        var report = new WorkerResourceReport(1, new ResourceUsage(CpuPercent, 0, 0, 0), 0, null);
        Step(0, new GossipInput.WorkerReported(Worker, new BootId(1), ++_heartbeats, report));
    }

    private void Step(int manager, GossipInput input)
    {
        foreach (var effect in Step(_managers[manager], input, $"manager {manager}").Effects)
        {
            if (effect is GossipEffect.Gossip(_, var views))
            {
                Post(
                    LateNews.Gossip, LinkToPeer(manager, _lives[manager]),
                    string.Join("; ", views.Select(TextOf)), () => OnGossip(manager, views));
            }

            if (effect is GossipEffect.TellGates(var known))
            {
                Post(
                    LateNews.Heartbeats, LinkToGate(manager),
                    $"{known.Used.CpuPercent}% by {string.Join(", ", known.Versions.Entries)}",
                    () => Step(_gate, new PressureInput(Names[manager], known)));
            }
        }
    }

    private void Post(LateNews kind, string link, string name, Action arrive)
    {
        if (kind == _late) Send(link, name, arrive);
        else arrive();
    }

    private void OnGossip(int from, IReadOnlyList<ManagerLocalView> views)
    {
        var before = Known();
        Step(1 - from, new GossipInput.Gossiped(Names[from], views));
        Rules.Require(
            NewsMoveOn, Known() >= before,
            () => $"the view of {Names[from]} goes from {before} to {Known()}");

        StateVersion Known() =>
            _managers[1 - from].Views(Now).FirstOrDefault(view => view.Manager == Names[from])?.Version
                ?? default;
    }

    private string? Difference()
    {
        foreach (var (own, manager) in _managers.Index())
        {
            var views = manager.Views(Now).ToList();
            if (ViewsAgree.Lag(Names[own], views, Names[1 - own], _managers[1 - own].Views(Now)) is { } lag)
                return lag;
            if (!views.SelectMany(view => view.Workers).Any(worker => worker.Usage.CpuPercent == CpuPercent))
                return $"{Names[own]} does not know that the worker uses {CpuPercent}%";
        }

        return _gate.At(Now)?.Used.CpuPercent == CpuPercent && _gate.IsPressed == _isPressed
            ? null
            : $"the gate does not know that the worker uses {CpuPercent}%";
    }
}
