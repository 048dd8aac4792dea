using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Steps the <see cref="RequestLatencies"/>, and carries out its effects.</summary>
[Fingerprinted]
internal sealed partial class AttemptLatencies(DispatchContext context)
{
    private readonly RequestLatencies _machine = new(context.Config.Slo);
    private readonly Outbox<LatencyEffect> _effects = new();

    /// <summary>Takes the latencies of a live attempt.</summary>
    public void Take(AttemptKey key, long revision, LatencyBucket bucket)
    {
        var spec = context.Ledger[key.Slot].Spec;
        if (spec.Slo is not { } slo || spec.Workflows[key.Workflow].Http is not { } http) return;
        var (request, wanted) =
            (RequestName.Of(http.Method, http.Url), new LatencySlo(slo.P50Ms, slo.P95Ms, slo.P99Ms));
        Step(new LatencyInput.Measured(key, request, wanted, revision, bucket));
        foreach (var effect in _effects)
            if (effect is LatencyEffect.TellDropped) context.Tell(new TelemetryEvent.LatenciesDropped(key));
    }

    /// <summary>What a heartbeat tells the gates; null if latencies are not compared.</summary>
    public DatacenterSlo? Report()
    {
        Step(new LatencyInput.HeartbeatDue());
        foreach (var effect in _effects)
            if (effect is LatencyEffect.TellGates(var latencies)) return latencies;
        return null;
    }

    public void CheckInvariants() => _machine.CheckInvariants();

    private void Step(LatencyInput input)
    {
        _effects.Clear();
        _machine.Step(input, context.Now, _effects);
    }
}
