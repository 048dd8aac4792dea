using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Latencies of jobs with targets, by which the gates compare datacenters.</summary>
[Fingerprinted]
internal sealed partial class AttemptLatencies(DispatchContext context)
{
    private readonly RequestLatencies _latencies = new(context.Config.Slo);

    /// <summary>Takes the latencies of a live attempt.</summary>
    public void Take(AttemptKey key, long revision, LatencyBucket bucket)
    {
        var config = context.Config.Slo;
        if (!config.IsEnabled || bucket.Latency.Count == 0) return;
        var (slot, workflow, attempt) = key;
        var spec = context.Ledger.Find(slot)!.Spec;
        if (spec.Slo is not { } slo || spec.Workflows[workflow].Http is not { } http) return;
        var target = config.Target.With(slo.P50Ms, slo.P95Ms, slo.P99Ms);
        if (target.IsNone) return;
        var verdict = _latencies.Put(
            RequestName.Of(http.Method, http.Url),
            target,
            new LatencyOwner(slot.Job, slot.Slot, slot.Epoch, workflow),
            attempt,
            revision,
            bucket,
            context.Now);
        if (verdict == BucketVerdict.Full) context.Tell(new TelemetryEvent.LatenciesDropped(key));
    }

    /// <summary>What the gates are told; null if latencies are not compared.</summary>
    public DatacenterSlo? Report() => context.Config.Slo.IsEnabled ? _latencies.Report(context.Now) : null;

    public void CheckInvariants() => _latencies.CheckInvariants();
}
