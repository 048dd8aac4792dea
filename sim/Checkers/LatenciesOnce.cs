using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Latencies that a datacenter reports come from jobs with targets, are not more than their answers,
/// and are within their range. So nothing counts twice. If one leader has started all attempts of a job and
/// heard their ends, all its latencies are included.</summary>
public sealed class LatenciesOnce() : Checker("latencies-once", CheckerViews.Steps)
{
    // For each job with targets, the attempts whose end each manager has heard since it leads.
    private readonly SortedMap<NodeId, SortedMap<JobId, SortedKeys<AttemptKey>>> _heard = [];
    private readonly SortedMap<NodeId, Instant> _ledSince = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered) => Forget(host);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Node is not ManagerNode manager) return;
        if (input is NodeInput.Received { Message: var message }) Hear(manager, message, verdict);
        foreach (var effect in effects)
        {
            // A manager that starts or stops leading forgets these.
            if (effect is NodeEffect.Emit { Event: TelemetryEvent.GroupLed }) Forget(host);
            if (effect is not NodeEffect.Send { Message: Message.ManagerHeartbeat beat }) continue;
            if (beat.Slo is { } slo) Judge(host, slo.Summary);
            return;
        }
    }

    /// <summary>Compares a manager's report with the jobs whose end it has heard.</summary>
    public void Judge(SimHost host, SloSummary told)
    {
        var datacenter = host.Place.Datacenter;
        var jobs = _heard.GetValueOrDefault(host.Id);
        var (most, least, slowest) = (0L, 0L, Duration.Zero);
        foreach (var (job, ended) in jobs ?? [])
        {
            var processes = World.Processes.Of(job, datacenter).Where(one => !one.Workflow.IsOnce).ToList();
            most += processes.Sum(one => one.Measured.Count);
            slowest = processes.Select(one => one.Measured.Max).Append(slowest).Max();
            if (IsWhole(host, processes, ended)) least += processes.Sum(one => one.Measured.Count);
        }

        Require(told.Samples >= least && told.Samples <= most,
            $"{datacenter} tells of {told.Samples} latencies; there were {least} to {most}");
        // Latencies are sent with single precision.
        Require(told.P99Ms <= slowest.Nanoseconds / 1e6 * 1.000001,
            $"{datacenter} tells of a p99 of {told.P99Ms} ms; the slowest took {slowest}");
    }

    private void Hear(ManagerNode manager, Message message, NodeVerdict verdict)
    {
        if (message is Message.AttemptProgressed progressed) JudgedOf(manager, progressed.Attempt);
        if (message is not Message.AttemptFinished finished) return;
        var ended = JudgedOf(manager, finished.Attempt);
        if (verdict == NodeVerdict.Accepted) ended?.Add(finished.Attempt);
    }

    // Nobody knows the host of a link, so such a step does not count.
    private static bool FollowsLinks(WorkflowSpec workflow) =>
        workflow.Scenario?.Steps.Any(step => step.Request.Url.Parts is [{ IsName: true }, ..]) == true;

    private void Forget(SimHost manager)
    {
        _heard.Remove(manager.Id);
        _ledSince[manager.Id] = World.Now;
    }

    /// <summary>Ended attempts of the job; null if it has no targets.</summary>
    private SortedKeys<AttemptKey>? JudgedOf(ManagerNode manager, AttemptKey attempt)
    {
        var config = World.Plan.Options.Manager.Slo;
        if (manager.Ledger.Find(attempt.Slot)?.Spec.Slo is not { } slo || !config.IsEnabled) return null;
        if (config.Target.With(slo.P50Ms, slo.P95Ms, slo.P99Ms).IsNone) return null;
        if (!_heard.TryGetValue(manager.Id, out var jobs)) _heard.Add(manager.Id, jobs = []);
        if (!jobs.TryGetValue(attempt.Slot.Job, out var ended)) jobs.Add(attempt.Slot.Job, ended = []);
        return ended;
    }

    /// <summary>Whether the manager must know all latencies: it has heard each attempt from its start
    /// to its end, and none is too old.</summary>
    private bool IsWhole(SimHost manager, List<SimProcess> processes, SortedKeys<AttemptKey> ended)
    {
        var slo = World.Plan.Options.Manager.Slo;
        // Clocks of workers and managers may differ.
        var window = (slo.EvaluationWindow - slo.WindowDuration) * 9 / 10;
        return processes.All(process =>
            process.Told is not null && !FollowsLinks(process.Workflow) && ended.Contains(process.Attempt)
            && process.StartedAt > _ledSince[manager.Id] && World.Now - process.StartedAt < window);
    }
}
