using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>The models of one process of a gate. They get its messages and the entries that it reports.
/// </summary>
/// <param name="letters">The true debits behind the letters of all gates, by datacenter.</param>
internal sealed class GateBeliefs(
    SimHost host,
    GateConfig settings,
    Dictionary<(NodeId Gate, long Life, long Revision), Dictionary<string, List<ModelDebit>>> letters)
{
    private readonly Dictionary<string, Known> _known = [];
    private readonly KnownFindings _findings = new();
    private readonly Dictionary<NodeId, (long Life, long Revision)> _newestLetters = [];
    private readonly SortedMap<(JobId, int), Dispatch> _dispatches = [];
    private readonly List<NodeId> _owedLetters = [];
    private long _dispatched;

    /// <summary>What the gate believes, and what is right; null while they agree.</summary>
    public string? Error { get; private set; }

    private GateNode Gate => (GateNode)host.Node!;

    private Instant Now => host.LocalNow;

    /// <param name="isNewest">Whether no later heartbeat of this manager has arrived.</param>
    public void OnHeartbeat(NodeId from, Message.ManagerHeartbeat told, bool isNewest, bool isTaken)
    {
        if (host.Topology!.Datacenter(told.Datacenter) is null) return;
        var known = Get(told.Datacenter);
        // A link that works only one way counts as cut. A silent leader outranks nobody.
        var view = (told.View << 20) + told.Boot.Starts;
        var isOutranked = view < known.Cores.Last?.View;
        var isNews = told.IsPrimary && (isTaken || !told.MissesEcho) && (isOutranked
            ? isTaken && !known.Cores.IsFresh(Now)
            : isNewest && (isTaken || view == known.Cores.Last?.View));
        if (isNews)
        {
            known.Leader = from;
            known.Cores.OnHeard(new(told.Version, 0, view, told.CoresFree, told.Capacity is null, Now));
        }

        if (isTaken && told.Resources is { } resources) known.Pressure.OnHeard(from, resources, Now);
        known.IsDue = true;
    }

    public void OnMessage(NodeId from, Message message, bool isTaken)
    {
        if (message is Message.SlotFinished result && isTaken)
            _findings.OnFinished(
                host.Topology!.Datacenters.First(one => one.Managers.Contains(from)).Name, result);
        switch (message)
        {
            case Message.DebitsTold told: OnLetter(from, told); break;
            case Message.SlotReserved reserved when Find(reserved.Slot) is { } dispatch:
                OnReserved(dispatch, reserved, isTaken);
                break;
            case Message.SlotFinished finished when isTaken && Find(finished.Slot) is { } dispatch:
                dispatch.Overhead ??= Duration.Longer(Duration.Zero, Now - dispatch.At - finished.Held);
                break;
            default: break;
        }
    }

    public void OnEffect(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send(var to, Message.ReserveSlot reserve, _): OnAsked(to, reserve); break;
            case NodeEffect.Send(var to, Message.DebitsTold told, _):
                _owedLetters.Remove(to);
                OnWritten(told);
                break;
            // A gate that has restarted has forgotten all that it had learned.
            case NodeEffect.Emit(TelemetryEvent.MemberJoined(var gate, _)):
                if (_known.Values.Any(known => known.Delays.IsWorthTelling(Now))) _owedLetters.Add(gate);
                break;
            case NodeEffect.Emit(var told): OnTold(told); break;
            default: break;
        }
    }

    /// <summary>Compares all that has changed in this step.</summary>
    public void Compare()
    {
        AbandonEndedSteps(isStepOver: true);
        if (_owedLetters is [var restarted, ..])
            Error ??= $"{host.Id} must tell its delays to {restarted}, which has started, and does not";
        foreach (var (name, known) in _known.Where(one => one.Value.IsDue))
        {
            known.IsDue = false;
            var seen = Gate.LookAt(name, Now);
            var (least, most) = known.Cores.GetFree(Now);
            if (seen.Capacity.AvailableCores < least || seen.Capacity.AvailableCores > most)
                Note(name, $"{seen.Capacity.AvailableCores} free cores; right is {least} to {most}");
            var resources = Gate.ResourcesOf(name, Now);
            var isPressed = seen.Signals.Resources.Health == DatacenterHealth.Busy;
            if (resources is not { OverBudget: > 0 })
                Note(name, known.Pressure.FindError(resources?.WorstPressure, isPressed, Now));
            if (seen.Signals.Latency != SloRule.None && _findings.CountSuspected(name) < 2)
                Note(name, "latencies that cost its health; fewer than two targets are slow there");
        }
    }

    /// <summary>The answer of <c>route</c> rests on these beliefs.</summary>
    public void Compare(RoutingReport told, int cores)
    {
        foreach (var (score, wait) in told.Ranking.Zip(told.Waits))
        {
            var known = Get(score.Datacenter);
            if (known.Cores.GetFree(Now).Least >= cores && wait != Duration.Zero)
                Note(score.Datacenter, $"a wait of {wait}; it has the cores");
            if (score.ObservedJobs > 0)
                Note(score.Datacenter, known.Delays.FindError(
                    score.ObservedLatencyMs, score.ObservedJobs, Now));
        }
    }

    private void Note(string datacenter, string? error) =>
        Error ??= error is null ? null : $"{host.Id} sees in {datacenter} {error}";

    private Known Get(string datacenter) => _known.GetValueOrDefault(datacenter) ?? (_known[datacenter] = new(
        new KnownCores(host.Id, settings.Capacity.StalenessThreshold), new KnownDelays(settings.Routing)));

    private Dispatch? Find(SlotKey slot) =>
        _dispatches.GetValueOrDefault((slot.Job, slot.Slot)) is { } sent && sent.Key == slot ? sent : null;

    private void OnAsked(NodeId to, Message.ReserveSlot reserve)
    {
        var name = host.Topology!.Datacenters.First(one => one.Managers.Contains(to)).Name;
        var id = (reserve.Slot.Job, reserve.Slot.Slot);
        var last = _dispatches.GetValueOrDefault(id);
        if (last is not null && last.Datacenter != name) Release(last);
        var isOfSteps = reserve.Spec.Workflows[0].IsOnce;
        if (last?.Datacenter != name || !last.IsTimed)
            _dispatches[id] = new Dispatch(id, name, ++_dispatched, Now, isOfSteps);
        _dispatches[id].Key = reserve.Slot;
        var known = Get(name);
        var isFirst = last?.Datacenter != name && to == known.Leader;
        known.Cores.OnDispatched(id, new JobNeeds(reserve.Spec.Workflows).CoresAtPeak, Now, isSure: isFirst);
        known.IsDue = true;
    }

    private void OnReserved(Dispatch dispatch, Message.SlotReserved reserved, bool isTaken)
    {
        if (!isTaken) return;
        var known = Get(dispatch.Datacenter);
        if (reserved.Wait == Duration.Zero) known.Cores.OnAdmitted(dispatch.Id);
        else known.Cores.OnReleased(dispatch.Id);
        if (dispatch is { IsReserved: false, IsTimed: true })
            known.Delays.OnReserved(dispatch.Sent, Gate.LookAt(dispatch.Datacenter, Now).RttMs, Now);
        dispatch.IsReserved = true;
        known.IsDue = true;
    }

    private void OnTold(TelemetryEvent told)
    {
        switch (told)
        {
            case TelemetryEvent.SlotEnded ended when Find(ended.Slot) is { } dispatch:
                if (Release(dispatch) is var known && ended.State == SlotState.Completed
                    && dispatch is { IsTimed: true, Overhead: { } overhead })
                    known.Delays.OnResult(dispatch.Sent, overhead, Now);
                break;
            case TelemetryEvent.SlotRefused refused when Find(refused.Slot) is { } dispatch:
                var isLost =
                    refused.Reason.StartsWith("the datacenter could no longer", StringComparison.Ordinal);
                if (Release(dispatch) is var left && isLost && dispatch.IsTimed)
                    left.Delays.OnUnanswered(dispatch.Sent, Now);
                break;
            case TelemetryEvent.SlotAssigned { Slot: var next }
                when Find(next with { Epoch = next.Epoch - 1 }) is { } dispatch:
                // A new leader of the job does not know that the slot was reserved.
                Release(dispatch).Delays.OnUnanswered(dispatch.Sent, Now, isSure: false);
                break;
            case TelemetryEvent.GroupLed { IsLed: false, Group: var group }:
                foreach (var open in _dispatches.Values.Where(one => one.Key.Job.Group == group))
                    open.IsTimed = false;
                break;
            case TelemetryEvent.JobEnded ended:
                foreach (var open in _dispatches.Values.Where(one => one.Key.Job == ended.Job).ToList())
                    Abandon(open);
                break;
            case TelemetryEvent.LatencyObserved(var name, var meanMs, _, _, var samples):
                AbandonEndedSteps();
                Note(name, Get(name).Delays.FindError(meanMs, samples, Now));
                break;
            case TelemetryEvent.TargetJudged(var name, var target, true)
                when !_findings.MayBlame(name, target):
                Note(name, $"{target} as slow; no other datacenter has measured clearly better");
                break;
            default:
                break;
        }
    }

    private Known Release(Dispatch dispatch)
    {
        var known = Get(dispatch.Datacenter);
        _dispatches.Remove(dispatch.Id);
        // A gate that has lost the lead in between may not have seen the slot's end.
        if (dispatch.IsTimed) known.Cores.OnReleased(dispatch.Id);
        else known.Cores.OnDoubted(dispatch.Id);
        known.IsDue = true;
        return known;
    }

    // A job that runs the steps of another one ends without an event. Only its leader gives its cores back.
    // The ledger is that of the step's end, so within a step the event of a result may still come.
    private void AbandonEndedSteps(bool isStepOver = false)
    {
        var led = _dispatches.Values.Where(one => isStepOver || one.Overhead is null)
            .Where(one => one.IsOfSteps && Gate.LedGroups.Contains(one.Key.Job.Group));
        foreach (var dispatch in led.ToList())
            if (!Gate.Ledger.TryGet(dispatch.Key.Job, out var job) || job.IsEnded) Abandon(dispatch);
    }

    // A deadline counts against a datacenter that is silent.
    private void Abandon(Dispatch dispatch)
    {
        var known = Release(dispatch);
        if (dispatch.IsTimed && !(Now - known.Cores.Last?.At <= settings.ManagerStaleness))
            known.Delays.OnUnanswered(dispatch.Sent, Now, isSure: false);
    }

    private void OnWritten(Message.DebitsTold told)
    {
        AbandonEndedSteps();
        letters[(host.Id, told.Debits.Incarnation, told.Debits.Revision)] =
            _known.ToDictionary(one => one.Key, one => one.Value.Cores.ListOwnDebits(Now));
        foreach (var (name, known) in _known)
        {
            var delay = told.Delays.FirstOrDefault(one => one.Datacenter == name);
            Note(name, known.Delays.FindError(delay?.Mean.Nanoseconds / 1e6, delay?.Samples ?? 0, Now));
        }
    }

    private void OnLetter(NodeId from, Message.DebitsTold told)
    {
        bool IsOwn(string datacenter) => host.Topology!.Datacenter(datacenter) is not null;

        foreach (var delay in told.Delays.Where(one => IsOwn(one.Datacenter)))
            Get(delay.Datacenter).Delays.OnTold(delay, Now);
        foreach (var finding in told.Findings) _findings.OnShared(finding);
        foreach (var part in told.Parts) _findings.OnShared(part);
        var order = (told.Debits.Incarnation, told.Debits.Revision);
        if (_newestLetters.TryGetValue(from, out var newest) && order.CompareTo(newest) <= 0) return;
        _newestLetters[from] = order;
        var debits = letters.GetValueOrDefault((from, order.Incarnation, order.Revision), []);
        foreach (var name in debits.Keys.Union(_known.Keys).Where(IsOwn).ToList())
        {
            // Each gate has its own clock.
            Get(name).Cores.OnTold(
                from, debits.GetValueOrDefault(name, []).ConvertAll(one => one with { Sent = Now }));
            Get(name).IsDue = true;
        }
    }

    private sealed record Known(KnownCores Cores, KnownDelays Delays)
    {
        public KnownPressure Pressure { get; } = new();

        public NodeId Leader { get; set; }

        public bool IsDue { get; set; }
    }

    /// <param name="Number">Rises with each dispatch.</param>
    private sealed record Dispatch(
        (JobId, int) Id, string Datacenter, long Number, Instant At, bool IsOfSteps)
    {
        public (long, Instant) Sent => (Number, At);

        public SlotKey Key { get; set; }

        public bool IsReserved { get; set; }

        /// <summary>False once the gate has lost the lead of its job.</summary>
        public bool IsTimed { get; set; } = true;

        /// <summary>What the datacenter has added to the slot's own time; null before its result.</summary>
        public Duration? Overhead { get; set; }
    }
}
