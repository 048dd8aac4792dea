using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>"Unavailable" and "invalid" mean that nothing was done. So each job that runs comes from a
/// request that got neither, from its client and from its gate. A healthy cluster turns nobody
/// away.</summary>
public sealed class TrueRefusals()
    : Checker("true-refusals", CheckerViews.Received | CheckerViews.Sent | CheckerViews.Effects)
{
    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(10);

    // By the name of the job.
    private readonly SortedMap<string, List<Try>> _tries = [];
    private readonly SortedMap<(NodeId Caller, long Id), Try> _calls = [];

    // The tries that came before a job was made.
    private readonly SortedMap<JobId, List<Try>> _origins = [];
    private readonly SortedKeys<JobId> _started = [];

    // A watch is answered many seconds after the fault that has lost its first answer.
    private readonly SortedMap<(NodeId Caller, long Id), Instant> _watchedSince = [];

    private int _submissions;
    private Instant _logFullAt = Instant.Never;

    // A gate must turn some away in a surge, if it cannot hold all keys, or if it holds only a few entries.
    private bool MayBeFull => World.Plan.Options.Gate.Idempotency.MaxEntries < _submissions
        || World.Plan.Options.Gate.ReplicaLimits != ReplicaLimits.Default
        || (World.Plan.Options.Families.Contains(FaultFamily.Surge)
            && World.Now < Instant.Zero + World.Plan.FaultsEnd);

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob submit) return;

        Add(submit, new Try(IsAtGate: false, request, World.Now));
        if (host.Place.Role == NodeRole.Gate) Add(submit, new Try(IsAtGate: true, request, World.Now));
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.SubmitJob submit || !IsRefusal(response)) return;

        _tries[submit.Spec.Name].Find(one => ReferenceEquals(one.Request, request) && one.At == askedAt
            && one is { IsAtGate: false, Refusal: null })?.Refusal = $"{host.Id} at {World.Now}: {response}";
    }

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.ClientCall { Request: ClientRequest.WatchJob } watch)
            _watchedSince.TryAdd((from, watch.CallId), World.Now);
        if (message is not Message.ClientCall { Request: ClientRequest.SubmitJob submit } call) return;

        var one = new Try(IsAtGate: true, submit, World.Now);
        // Nobody answers for a copy that the network has made.
        if (_calls.ContainsKey((from, call.CallId)))
            foreach (var isAtGate in new[] { true, false }) Add(submit, new Try(isAtGate, submit, World.Now));
        else if (call.Hops == 0) Add(submit, one);
        // The refusal of a copy says nothing about the original.
        _calls[(from, call.CallId)] = one;
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.ClientAnswer answer && IsRefusal(answer.Response))
            _calls.GetValueOrDefault((to, answer.CallId))?.Refusal =
                $"{host.Id} at {World.Now}: {answer.Response}";
        if (message is Message.ClientAnswer(var call, var response)) JudgeCalm(host, to, call, response);
        if (message is Message.ReserveSlot reserve) Learn(host, reserve.Slot.Job);
        if (message is Message.StartSlot start) _started.Add(start.Slot.Job);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted })
            Learn(host, accepted.Job);
    }

    private void JudgeCalm(SimHost gate, NodeId client, long call, ClientResponse response)
    {
        var isHit = IsHit(Harm.Failures | Harm.Settings, TakeBeginning(client, call), Scope.Cluster)
            || HasOlderBuild(World.Now);
        ExcusesNodes(isHit || MayBeFull);
        if (response is not ClientResponse.Unavailable { Reason: var reason }) return;
        if (IsLogFull(reason)) _logFullAt = World.Now;
        if (isHit || World.Now < Formed) return;
        var isOverload = IsOverload(reason) || IsCrowdedOut(reason);
        Require(MayBeFull && isOverload && Excuse(Probe.ExcusedByFault),
            $"nothing is wrong, and {gate.Id} turns {client} away: {reason}");
    }

    // A log with room for only a few entries can stay too full for the answer of a datacenter.
    private bool IsCrowdedOut(string reason)
    {
        var config = World.Plan.Options.Gate;
        return reason.StartsWith("no datacenter took the job", StringComparison.Ordinal)
            && config.ReplicaLimits.InFlightMax < ReplicaLimits.Default.InFlightMax
            && _logFullAt != Instant.Never
            && World.Now - _logFullAt <= config.Idempotency.PendingTtl;
    }

    private static bool IsOverload(string reason) => reason.Contains("too many", StringComparison.Ordinal)
        || reason.Contains("more submissions than", StringComparison.Ordinal)
        || IsLogFull(reason);

    private static bool IsLogFull(string reason) =>
        reason.Contains("cannot keep up", StringComparison.Ordinal);

    // A job with a key can be withdrawn before it starts. The refusal is true then.
    public override void OnEnd()
    {
        foreach (var (job, tries) in _origins.Where(one => _started.Contains(one.Key)))
        {
            foreach (var same in tries.GroupBy(one => one.IsAtGate))
                Require(same.Any(one => one.Refusal is null) || HasOlderBuild(tries[0].At),
                    $"{job} has run, although each request was refused; the last by {same.Last().Refusal}");
        }
    }

    private static bool IsRefusal(ClientResponse response) =>
        response is ClientResponse.Unavailable or ClientResponse.Invalid;

    private Instant TakeBeginning(NodeId caller, long call) =>
        _watchedSince.Remove((caller, call), out var since) ? since : World.Now;

    private void Add(ClientRequest.SubmitJob submit, Try one)
    {
        _tries.TryAdd(submit.Spec.Name, []);
        _tries[submit.Spec.Name].Add(one);
        if (!one.IsAtGate) _submissions++;
    }

    private void Learn(SimHost host, JobId id)
    {
        if (_origins.ContainsKey(id) || host.Node is not GateNode gate
            || !gate.Ledger.TryGet(id, out var job)) return;
        if (job.Parent is null && _tries.TryGetValue(job.Spec.Name, out var tries))
            _origins.Add(id, [.. tries]);
    }

    private sealed record Try(bool IsAtGate, ClientRequest Request, Instant At)
    {
        public string? Refusal { get; set; }
    }
}
