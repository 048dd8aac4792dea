using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Gives the <see cref="RequestLatencies"/> what is new in the numbers of attempts.</summary>
/// <remarks>These are the numbers of the result. They only grow, so a lost report loses nothing.</remarks>
[Fingerprinted]
internal sealed partial class AttemptLatencies(DispatchContext context, SlotLessons lessons)
{
    // More than any workload sends between two reports. So the sums of all jobs stay exact.
    private const long CountMax = 1L << 30;

    private readonly RequestLatencies _machine = new(context.Config.Slo);
    private readonly Outbox<LatencyEffect> _effects = new();

    /// <param name="before">The live attempt's numbers that were taken already.</param>
    public void Take(
        AttemptKey key, AttemptStats before, AttemptStats after, IReadOnlyList<StepOrigin> origins)
    {
        var workflow = context.Ledger.SpecOf(key);
        if (!context.Config.Slo.IsEnabled || workflow.IsOnce || after.Requests <= before.Requests) return;
        if (context.Ledger[key.Slot].Spec.Slo is not { } slo) return;

        var wanted = new LatencySlo(slo.P50Ms, slo.P95Ms, slo.P99Ms);
        var isDropped = false;
        if (after.Steps.Count == 0) Take(step: null, before, after);
        foreach (var step in after.Steps)
            Take(step.Name, before.Steps.FirstOrDefault(one => one.Name == step.Name), step);
        if (isDropped && before.Requests == 0)
            context.Tell(new TelemetryEvent.LatenciesDropped(key));

        void Take(string? step, RequestCounts? earlier, RequestCounts counts)
        {
            if (WorkflowRequests.Find(workflow, step, origins) is not { } request) return;
            var added = counts.Succeeded.Since(earlier?.Succeeded ?? LatencyHistogram.Empty);
            if (added.Count > CountMax) return;
            var measured = new LatencyInput.Measured(request, wanted, added.ToDigest());
            isDropped |= Step(measured) == LatencyVerdict.Full;
        }
    }

    /// <inheritdoc cref="Take"/>
    public void TakeLast(AttemptStats before, Message.AttemptFinished finished)
    {
        Take(finished.Attempt, before, finished.Outcome.Stats, finished.Origins);
        lessons.OnFinished(finished);
    }

    /// <summary>What a heartbeat tells the gates; null if latencies are not compared.</summary>
    public DatacenterSlo? Report()
    {
        Step(new LatencyInput.HeartbeatDue());
        return _effects.Effects.SingleOrDefault()?.Latencies;
    }

    public void CheckInvariants() => _machine.CheckInvariants();

    private LatencyVerdict Step(LatencyInput input)
    {
        _effects.Clear();
        return _machine.Step(input, context.Now, _effects);
    }
}
