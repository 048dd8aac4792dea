using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Archive;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Requests;

/// <summary>Compares the ledger with what datacenters and disks have. Each gate answers for the groups that
/// it leads.</summary>
internal sealed class Discrepancies(
    Topology topology, JobLedger jobs, NodeReplicas replicas, DatacenterBoard board,
    DatacenterRouting routing, JobWorks works, SlotLosses losses, GateArchive archive)
{
    /// <summary>For the status of the cluster.</summary>
    public IEnumerable<string> ListProblems(Instant now)
    {
        var lost = archive.CountLost();
        var files = lost == 1 ? "1 file of ended jobs is" : $"{lost} files of ended jobs are";
        if (lost > 0) yield return $"{files} on no gate";
        var silent = ListSilent(now);
        foreach (var datacenter in topology.Datacenters.Select(one => one.Name))
        {
            if (FindUnknownJobs(datacenter, now) is { } unknown) yield return unknown;
            if (FindEarlierLoad(datacenter) is { } earlier) yield return earlier;
            else if (IsHeard(datacenter, now) && OtherJob.Merge([], silent[datacenter]) is [_, ..] forgotten)
                yield return $"{datacenter} answers, but not about {OtherJob.Describe(forgotten)}";
        }
    }

    /// <summary>Why load may run that no open job accounts for.</summary>
    public IEnumerable<string> ListDoubts(Instant now) => topology.Datacenters
        .Select(one => IsHeard(one.Name, now)
            ? FindUnknownJobs(one.Name, now)
            : $"{one.Name} has not told what it runs")
        .OfType<string>();

    // A new leader first looks for its workers.
    private bool IsHeard(string datacenter, Instant now) =>
        board.FindLeaderWord(datacenter, routing.SilenceMax, now)?.Capacity is not null;

    private string? FindUnknownJobs(string datacenter, Instant now)
    {
        if (board.FindLeaderWord(datacenter, routing.SilenceMax, now) is not { } told) return null;
        var running = told.Loads.Select(load => load.Job).Concat(told.JobsWithoutHost);
        return OtherJob.Merge([], running.Where(job => IsUnknown(job, now))) is [_, ..] unknown
            ? $"{datacenter} runs {OtherJob.Describe(unknown)}, which the gates do not know"
            : null;
    }

    private string? FindEarlierLoad(string datacenter)
    {
        var roots = losses.ListForgotten(datacenter).Select(slot => jobs.RootOf(slot.Job));
        return OtherJob.Merge([], roots.Select(job => new OtherJob(job.Id, job.Spec.Name))) is [_, ..] doubted
            ? $"{EarlierHosts.DescribeDoubt(datacenter)}. It concerns {OtherJob.Describe(doubted)}"
            : null;
    }

    // Gates that were made anew give out the same ids again.
    private bool IsUnknown(OtherJob job, Instant now) =>
        replicas.HasLease(job.Id.Group % topology.LedgerGroups, now)
        && (jobs.TryGet(job.Id, out var known) ? known.Spec.Name != job.Name : jobs.FileOf(job.Id) is null);

    /// <summary>By datacenter: the running jobs that it tells nothing about.</summary>
    private ILookup<string, OtherJob> ListSilent(Instant now) => (
        from id in works.Jobs
        let job = jobs.TryGet(id, out var found) ? found : null
        where job is { IsEnded: false, Parent: null }
        from slot in works.GetSlots(job)
        where slot.Life.Phase is LifePhase.Running && slot.Life.IsSilent(now)
        select (slot.Stored.Datacenter, Job: new OtherJob(id, job.Spec.Name)))
        .ToLookup(one => one.Datacenter, one => one.Job);
}
