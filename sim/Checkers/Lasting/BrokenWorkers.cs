using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>A worker with a defect makes no job fail that a retry can save. Once its work has succeeded on
/// another one, it comes last, and <c>status --cluster</c> names it. No other worker is blamed.</summary>
public sealed class BrokenWorkers() : Checker("broken-workers", CheckerViews.Sent)
{
    /// <summary>How long a retry waits for another worker after two failures on one.</summary>
    public static readonly Duration WaitMax = Duration.FromMinutes(2);

    // A slot may have got its cores before, and a manager tells the gates with a later heartbeat.
    private static readonly Duration KnownWithin = Duration.FromSeconds(8);

    // The attempts that each broken worker got and could not run.
    private readonly List<Spoiled> _spoiled = [];
    private readonly Dictionary<SimHost, Instant> _provenAt = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.StartAttempt start) return;
        var worker = World.HostOf(to.Name);
        if (!Spoils(worker, start.Workflow) || _spoiled.Exists(one => one.Attempt == start.Attempt)) return;
        var failures =
            _spoiled.FindAll(one => one.Worker == worker && IsSameWorkflow(one.Attempt, start.Attempt));
        var isTried = _spoiled.Exists(one => one.Worker == worker);
        _spoiled.Add(new(worker, start.Attempt, start.Workflow, World.Now));

        var sound = ListWorkers(worker.Place.Datacenter).FirstOrDefault(
            other => !Spoils(other, start.Workflow) && other.Place.Cores >= start.Workflow.Cores);
        if (sound is null || IsExcused(worker)) return;
        Require(failures.Count < 2 || World.Now - failures[1].SentAt >= WaitMax,
            $"{start.Attempt} goes to {to} for the third time; {sound.Id} could run it");
        var isAlone = World.Processes.RunningCount == 0 && start.Workflow.Part.Count == 1
            && World.Clients.Accepted.Values.All(
                job => job.Ended is not null || job.Id == start.Attempt.Slot.Job);
        if (isAlone && World.Plan.Profile == HalfBrokenPlans.Name)
            Require(!isTried, $"{start.Attempt} goes to {to}; others are idle");
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.ExitCode != 0 || Spoils(process.Host, process.Workflow)) return;
        foreach (var (worker, attempt, workflow, _) in _spoiled)
        {
            var isSameLoad =
                worker.Has(Defect.NoRoute) && worker.Place.Datacenter == process.Host.Place.Datacenter
                && workflow.Name == process.Workflow.Name && workflow.Http?.Url == process.Workflow.Http?.Url
                && World.Processes.Of(attempt) is [{ IsRunning: false, ExitCode: 0 }];
            if (isSameLoad || IsSameWorkflow(attempt, process.Attempt)) _provenAt.TryAdd(worker, World.Now);
        }
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Cluster cluster) return;
        foreach (var report in cluster.Nodes.Where(
            one => one is { Role: NodeRole.Worker, State: NodeState.Up }))
        {
            var worker = World.HostOf(report.Node.Name);
            Require(
                report.Trouble != NodeReport.Failing || IsExcused(worker) || _provenAt.ContainsKey(worker),
                $"{worker.Id} is blamed: {report.Note}");
            if (IsProven(worker, askedAt) && World.Faults.Lasting.FindDefect(worker) is { } defect)
            {
                // Requests can also fail because of the target, so one such load is only a note.
                var isNamed = defect == Defect.NoRoute ? report.Note is not null : report.Trouble is not null;
                Require(
                    IsExcused(worker) || isNamed, $"{worker.Id} has the defect {defect}, and is not named");
            }
        }
    }

    private static bool IsSameWorkflow(AttemptKey a, AttemptKey b) =>
        a.Slot == b.Slot && a.Workflow == b.Workflow;

    private static bool Spoils(SimHost worker, WorkflowSpec workflow) =>
        (worker.Has(Defect.NoProgram) && workflow.Kind != WorkflowKind.Http)
        || (worker.Has(Defect.NoRoom) && workflow.Files.Any(file => !worker.Files.IsWhole(file.Id)))
        || (worker.Has(Defect.NoRoute) && workflow.Kind == WorkflowKind.Http);

    private bool IsProven(SimHost worker, Instant at) =>
        _provenAt.TryGetValue(worker, out var proven) && at - proven >= KnownWithin;

    private bool IsExcused(SimHost worker) =>
        ExcusesNodes(
            IsHitBesides(FaultFamily.HalfBroken, Instant.Zero, Scope.WayTo(worker.Place.Datacenter)));

    private IEnumerable<SimHost> ListWorkers(string datacenter) =>
        World.Hosts.Where(host => host.Place.Role == NodeRole.Worker && host.Place.Datacenter == datacenter);

    private sealed record Spoiled(SimHost Worker, AttemptKey Attempt, WorkflowSpec Workflow, Instant SentAt);
}
