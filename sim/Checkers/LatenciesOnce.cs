using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Latencies that a datacenter reports come from jobs with targets, are not more than their answers,
/// and are within their range. So nothing counts twice. If all attempts of a job reported their end to their
/// manager, all its latencies are included, because the end contains the last two buckets.</summary>
public sealed class LatenciesOnce() : Checker("latencies-once", CheckerViews.Steps)
{
    // For each job with targets, the attempts whose end each manager has heard since it leads.
    private readonly SortedMap<NodeId, SortedMap<JobId, SortedKeys<AttemptKey>>> _heard = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered) => _heard.Remove(host.Id);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Node is not ManagerNode manager) return;
        if (input is NodeInput.Received { Message: var message }) Hear(manager, message, verdict);
        foreach (var effect in effects)
        {
            // A manager that starts or stops leading forgets these.
            if (effect is NodeEffect.Emit { Event: TelemetryEvent.GroupLed }) _heard.Remove(host.Id);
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
            var answers = World.Processes.AnswersOf(job, datacenter);
            most += answers.Count;
            slowest = Duration.Longer(slowest, answers.Slowest);
            if (IsWhole(World.Processes.Of(job, datacenter), ended)) least += answers.Count;
        }

        Require(told.Samples >= least && told.Samples <= most,
            $"{datacenter} tells of {told.Samples} latencies; there were {least} to {most}");
        // Latencies are sent with single precision.
        Require(told.P99Ms <= slowest.Nanoseconds / 1e6 * 1.000001,
            $"{datacenter} tells of a p99 of {told.P99Ms} ms; the slowest took {slowest}");
        if (least > 0) World.Coverage.Sometimes(Probe.LatenciesOfAJobWhole);
    }

    private void Hear(ManagerNode manager, Message message, NodeVerdict verdict)
    {
        if (message is Message.AttemptProgressed progressed) JudgedOf(manager, progressed.Attempt);
        if (message is not Message.AttemptFinished finished) return;
        // If the manager gives an attempt up at the same time, its latencies count but its end does not.
        var ended = JudgedOf(manager, finished.Attempt);
        if (verdict == NodeVerdict.Accepted && ended is not null && HasAllBuckets(finished.Attempt))
            ended.Add(finished.Attempt);
    }

    /// <summary>Whether the end of an attempt comes so soon that it has all its buckets.</summary>
    private bool HasAllBuckets(AttemptKey attempt) => World.Processes.Of(attempt).All(process =>
        World.Now - process.StartedAt < World.Plan.Options.Manager.Slo.WindowDuration * 2 * 9 / 10
        && World.Plan.Faults.OfType<PlannedFault.ClockStep>().All(step => step.Node != process.Host.Id.Name));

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

    /// <summary>Whether the manager must know all latencies: each attempt had at most two buckets, which it
    /// sent with its end, and none is too old.</summary>
    private bool IsWhole(IReadOnlyList<SimProcess> processes, SortedKeys<AttemptKey> ended)
    {
        var slo = World.Plan.Options.Manager.Slo;
        // Clocks of workers and managers may differ.
        var window = (slo.EvaluationWindow - slo.WindowDuration) * 9 / 10;
        return processes.All(process =>
            process.Told is not null && ended.Contains(process.Attempt)
            && World.Now - process.StartedAt < window);
    }
}
