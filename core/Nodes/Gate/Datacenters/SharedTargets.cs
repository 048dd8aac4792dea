using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Finds the jobs that load one host at the same time, from the heartbeats of datacenters.</summary>
/// <remarks>Every gate keeps this, so a new leader knows it too. It enters the ledger with each result.
/// </remarks>
[Fingerprinted]
internal sealed partial class SharedTargets(GateConfig config, JobLedger jobs)
{
    /// <summary>Heartbeats are a little late. So a job that only follows another may seem to meet it.
    /// </summary>
    private static readonly Duration OverlapMin = Duration.FromSeconds(1);

    private readonly SortedMap<string, (List<HeardLoad> Loads, Instant At)> _heard = [];

    // For open jobs only.
    private readonly SortedMap<JobId, IReadOnlyList<OtherJob>> _met = [];

    public void OnLeaderHeard(string datacenter, IReadOnlyList<RunningLoad> loads, Instant now)
    {
        RecordOverlaps(now);
        var before = _heard.GetValueOrDefault(datacenter).Loads ?? [];
        var since = before.ToLookup(one => one.Load, one => one.Since);
        var heard = loads.Select(load => new HeardLoad(load, since[load].FirstOrDefault(now)));
        _heard[datacenter] = ([.. heard], now);
    }

    /// <summary>The jobs that have shared a host with this one so far.</summary>
    public IReadOnlyList<OtherJob> ListMet(LedgerJob job, Instant now)
    {
        if (job.IsEnded) return job.SharedWith;
        List<RunningLoad> loads = [.. ListLoads(OverlapMin, now)];
        var hosts = loads.Where(load => load.Job.Id == job.Id).Select(load => load.Host);
        var known = job.SharedWith.Concat(_met.GetValueOrDefault(job.Id, []));
        return OtherJob.Merge(known, FindOthers(job.Id, [.. hosts], loads));
    }

    /// <summary>The jobs that load a host of this new job now.</summary>
    public IReadOnlyList<OtherJob> ListRunning(LedgerJob job, Instant now)
    {
        var loads = ListLoads(Duration.Zero, now)
            .Where(load => !(jobs.TryGet(load.Job.Id, out var other) && other.IsEnded));
        return loads.Any() ? OtherJob.Merge([], FindOthers(job.Id, [.. JobHosts.List(job.Spec)], loads)) : [];
    }

    /// <summary>Whether the job goes to the target; null if neither its file nor its load tells.</summary>
    public bool? IsOnTarget(LedgerJob job, string target, Instant now)
    {
        var heard = ListLoads(Duration.Zero, now).Where(load => load.Job.Id == job.Id);
        var hosts = JobHosts.List(job.Spec).OfType<string>().Concat(heard.Select(load => load.Host));
        if (hosts.Any(host => JobHosts.Matches(target, host))) return true;
        return JobHosts.MayReach(job.Spec, target) ? null : false;
    }

    private static IEnumerable<OtherJob> FindOthers(
        JobId job, List<string?> hosts, IEnumerable<RunningLoad> loads) =>
        loads.Where(load => load.Job.Id != job && hosts.Contains(load.Host)).Select(load => load.Job);

    private IEnumerable<RunningLoad> ListLoads(Duration ageMin, Instant now) =>
        from told in _heard.Values
        where now - told.At <= config.Capacity.HeartbeatInterval + OverlapMin
        from one in told.Loads
        where now - one.Since >= ageMin
        select one.Load;

    private void RecordOverlaps(Instant now)
    {
        foreach (var ended in _met.Keys.Where(id => !IsOpen(id)).ToList()) _met.Remove(ended);
        foreach (var same in ListLoads(OverlapMin, now).GroupBy(load => load.Host, load => load.Job))
        {
            foreach (var id in same.Select(job => job.Id).Where(IsOpen))
            {
                var known = _met.GetValueOrDefault(id, []);
                if (known.Count < OtherJob.CountMax)
                    _met[id] = OtherJob.Merge(known, same.Where(other => other.Id != id));
            }
        }
    }

    private bool IsOpen(JobId id) => jobs.TryGet(id, out var job) && !job.IsEnded;

    private sealed record HeardLoad(RunningLoad Load, Instant Since);
}
