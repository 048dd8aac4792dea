using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Series;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Scrapes the gates as a dashboard does. One gate at a time has the series of a job. They never
/// fall, they have the numbers that clients get, and they end with their job.</summary>
public sealed class TrueSeries() : Checker("true-series", CheckerViews.Samples)
{
    private static readonly Duration ScrapeEvery = Duration.FromSeconds(2);

    // A datacenter is silent after 15 s.
    private static readonly Duration UsersEndWithin = Duration.FromSeconds(17);

    // As the manual has it.
    private static readonly Duration EndsWithin = Duration.FromMinutes(2);

    private readonly SortedMap<NodeId, Scraped> _gates = [];
    private Instant _scrapedAt = Instant.Zero;
    private Instant _managerStartedAt = Instant.Zero;

    // Managers that get their quorum back need time to find that a worker is gone.
    private bool IsHealing => World.Now < Instant.Zero + World.Plan.FaultsEnd + UsersEndWithin
        || World.Now < _managerStartedAt + UsersEndWithin
        || (World.Now >= World.Faults.AllUpAt && World.Now - World.Faults.AllUpAt < UsersEndWithin);

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        _gates.Remove(host.Id);
        if (host.Place.Role == NodeRole.Manager) _managerStartedAt = World.Now;
    }

    public override void OnSample()
    {
        if (World.Now < _scrapedAt + ScrapeEvery) return;
        _scrapedAt = World.Now;
        var owners = new Dictionary<JobId, NodeId>();
        foreach (var host in World.Hosts)
        {
            if (!host.IsRunning || host.Node is not GateNode gate) continue;
            var loads = gate.LoadsAt(host.LocalNow);
            foreach (var job in loads.Jobs)
            {
                Require(owners.TryAdd(job.Id, host.Id), $"{owners[job.Id]} and {host.Id} both have {job.Id}");
                Require(!(loads.At - job.Ended > EndsWithin), $"{host.Id} still has {job.Id} at {loads.At}");
            }

            foreach (var job in loads.Jobs.Where(job => !job.IsTerminal).Take(4)) HasUsers(host, job);

            // Adding up is slow, and the numbers of an ended job are judged when a client gets them.
            Rise(host.Id, loads with { Jobs = [.. loads.Jobs.Where(job => !job.IsTerminal).Take(4)] });
        }
    }

    // Once every slot has reported, the numbers stand still. So the leader must have those of the client.
    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: var job }) return;
        if (job.State != JobState.Completed || job.Slots.Any(slot => slot.Outcome is null)) return;
        foreach (var leader in World.Hosts)
        {
            if (!leader.IsRunning || leader.Node is not GateNode gate) continue;
            if (!gate.HasLease(job.Id.Group, leader.LocalNow)) continue;
            foreach (var shown in gate.LoadsAt(leader.LocalNow).Jobs)
                if (shown.Id == job.Id) Compare([.. LoadSeries.Of(shown)], job);
        }
    }

    /// <summary>A gauge does not outlive its source.</summary>
    private void HasUsers(SimHost gate, JobStatus job)
    {
        foreach (var slot in job.Slots.Where(slot => slot.Workflows.Any(one => one.Stats.Users > 0)))
        {
            var ended = World.Processes.Of(job.Id, slot.Datacenter).Select(one => one.EndedAt)
                .DefaultIfEmpty(Instant.Never).Max();
            if (ended == Instant.Never || World.Now - ended <= UsersEndWithin) continue;
            if (Excuses(
                job.Id, IsHealing && IsHit(Harm.Nodes | Harm.Settings, ended, Scope.WayTo(slot.Datacenter))))
                continue;

            Require(!LoadSeries.Of(job).Any(one => one.Datacenter == slot.Datacenter && one.Users > 0),
                $"{gate.Id} shows users of {job.Id} in {slot.Datacenter}; its load has ended at {ended}");
        }
    }

    private void Compare(List<LoadSeries> series, JobStatus job)
    {
        var all = series.SelectMany(one => one.Steps).ToList();
        var told = (all.Sum(one => one.Requests), all.Sum(one => one.Errors), all.Sum(one => one.UpTo[^1]));
        var sum = JobReport.Of(job).Totals.Stats;
        Require(
            told == (sum.Requests, sum.Errors, sum.Timed) && series.Sum(one => one.Dropped) == sum.Dropped,
            $"the series of {job.Id} add up to {told}, and its report to {(sum.Requests, sum.Errors)}");
        Require(series.TrueForAll(one => one.Users == 0), $"{job.Id} still has users");
    }

    private void Rise(NodeId gate, ShownLoads loads)
    {
        if (!_gates.TryGetValue(gate, out var scraped)) _gates.Add(gate, scraped = new());
        var now = scraped.Board.Read([loads]).Series
            .SelectMany(one => one.Steps.Select(step =>
                ($"{one.JobId}/{one.Workflow}/{one.Datacenter}/{step.Name}", step.Requests)))
            .ToDictionary();
        foreach (var (name, requests) in now)
            Require(requests >= scraped.Requests.GetValueOrDefault(name), $"{name} falls at {gate}");
        scraped.Requests = now;
    }

    private sealed class Scraped
    {
        public LoadSeriesBoard Board { get; } = new();

        public Dictionary<string, long> Requests { get; set; } = [];
    }
}
