using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;
using Workload = Hyperscale.Det.Sim.Cluster.Processes.SimProcess;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>A job that waits for a full datacenter must not keep the free cores of another one.</summary>
public sealed class BlockingOfferTests
{
    // Seed 1005 of profile users, made smaller.
    private const string World = """
        {
          "format": 1,
          "seed": 1005,
          "profile": "users",
          "topology": {
            "gates": 1,
            "ledgerGroups": 1,
            "datacenters": [ { "name": "dc-a", "managers": 1, "workerCores": [ 4 ] }, { "name": "dc-b",
              "managers": 1, "workerCores": [ 1, 4 ] } ],
            "clients": 1 },
          "options": {
            "families": [],
            "network": { "localLatency": "378us577ns", "wanLatencyMin": "2ms",
              "wanLatencyMax": "61ms628us376ns", "tailDoublings": 0, "lossPerMillion": 0,
              "duplicatePerMillion": 0, "reorderPerMillion": 0, "reorderBy": "2s155ms550us174ns",
              "stragglerPerMillion": 0, "corruptPerMillion": 0, "stallLimit": "7s491ms558us230ns",
              "connectTimeout": "3s967ms372us815ns", "queueMax": 4096 },
            "disk": { "syncMin": "1ms591us988ns", "tailDoublings": 2, "segmentBytes": 262144,
              "batchRecordsMax": 8, "sealAfter": "0s" },
            "host": { "batchMax": 512, "batchCost": "0s", "bootTime": "320ms868us903ns", "mailboxMax": 4096,
              "invariantsEvery": 16, "lookInterval": "1s", "pressedPerThousand": 0 },
            "workload": { "reportInterval": "1s", "failPerThousand": 0, "hangPerThousand": 0,
              "noStartPerThousand": 0, "stubbornPerThousand": 0, "runawayPerThousand": 0,
              "requestsPerSecondMax": 5000, "hasLoadMachines": false, "lostSamplePerThousand": 0,
              "lateSamplePerThousand": 0, "processReadingPerThousand": 500, "pausePerThousand": 500,
              "looseThrottlePerThousand": 0, "missedKillPerThousand": 0 },
            "gate": { "defaultDeadlineAllowance": "1m", "snapshotEveryRecords": 100, "idempotency": {
              "committedTtl": "15s", "rejectedTtl": "2s" }, "retryBudget": { "default": 3, "max": 3 },
              "bestEffort": { "defaultDeadline": "16s", "checkInterval": "10s" }, "capacity": {
              "maxLatencyPenaltyMs": 20, "stalenessThreshold": "5s", "jobMaxWait": "1m" },
              "managerStaleness": "5s", "routing": { "minSamples": 3 }, "slo": {
              "windowDuration": "2s914ms901us211ns", "evaluationWindow": "14s574ms506us55ns", "target": {
              "p50Ms": 10, "p95Ms": 20, "p99Ms": 40, "isNone": false }, "summaryTtl": "10s" } },
            "manager": { "heartbeatInterval": "1s", "reservationTerm": "15s", "idempotency": {
              "committedTtl": "15s", "rejectedTtl": "2s" }, "slo": { "windowDuration": "2s914ms901us211ns",
              "evaluationWindow": "14s574ms506us55ns", "target": { "p50Ms": 10, "p95Ms": 20, "p99Ms": 40,
              "isNone": false }, "summaryTtl": "10s" } },
            "worker": { "stopGrace": "50ms",
              "resources": { "sampleInterval": "500ms", "gracePeriod": "1s" } } },
          "faultsEnd": "1m435ms87us617ns",
          "settleWithin": "7m",
          "faults": [],
          "operations": [
            { "operation": "submit", "job": { "name": "job-1", "datacenters": 2, "preferred": [ "dc-b" ],
              "only": [], "retryBudget": null, "retryBudgetPerWorkflow": null, "bestEffort": null,
              "workflows": [ { "kind": "http", "cores": 2, "duration": "7s859ms844us966ns",
              "timeout": "2s759ms101us333ns", "dependsOn": [], "workers": 1, "pause": null } ], "slo": {
              "p50Ms": null, "p95Ms": null, "p99Ms": 2 }, "files": [], "usesWebSocket": false,
              "target": "target-2.test" }, "watches": true, "key": "key of job-1", "at": "18s361ms104us676ns",
              "client": 0 },
            { "operation": "submit", "job": { "name": "job-12", "datacenters": 2, "preferred": [], "only": [],
              "retryBudget": 2, "retryBudgetPerWorkflow": null, "bestEffort": null, "workflows": [ {
              "kind": "http", "cores": 1, "duration": "92ms927us450ns", "timeout": "1s392ms43us885ns",
              "dependsOn": [], "workers": 1, "pause": null }, { "kind": "http", "cores": 3,
              "duration": "9s826ms293us522ns", "timeout": "2s831ms444us50ns", "dependsOn": [], "workers": 1,
              "pause": null }, { "kind": "http", "cores": 2, "duration": "2s579ms230us54ns",
              "timeout": "1s106ms956us949ns", "dependsOn": [ 1 ], "workers": 1, "pause": null } ], "slo": {
              "p50Ms": 1, "p95Ms": 2, "p99Ms": 3 }, "files": [], "usesWebSocket": false,
              "target": "target-2.test" }, "watches": true, "key": null, "at": "10s471ms195us672ns",
              "client": 0 },
            { "operation": "submit", "job": { "name": "uneven", "datacenters": 1, "preferred": [], "only": [],
              "retryBudget": 2, "retryBudgetPerWorkflow": 1, "bestEffort": null, "workflows": [ {
              "kind": "exec", "cores": 1, "duration": "1m19s433ms921us554ns", "timeout": "3s",
              "dependsOn": [], "workers": 1, "pause": null } ], "slo": null, "files": [],
              "usesWebSocket": false, "target": "target-1.test" }, "watches": true, "key": null,
              "at": "6s475ms378us761ns", "client": 0 } ],
          "overrides": [],
          "build": null,
          "clientBuild": null,
          "targets": [
            { "host": "target-1.test", "requestsPerSecondMax": 50000, "saturatedTimes": 1,
              "latencyPerThousand": 5000, "errorsPerThousand": 6, "distances": [], "spells": [] },
            { "host": "target-2.test", "requestsPerSecondMax": 50000, "saturatedTimes": 300,
              "latencyPerThousand": 5000, "errorsPerThousand": 0, "distances": [], "spells": [ {
              "at": "25s798ms225us729ns", "until": "36s963ms812us631ns", "times": 30, "errorsPerThousand": 0,
              "unansweredPerThousand": 0 } ] } ],
          "goodput": null }
        """;

    [Fact]
    public void A_younger_job_passes_one_that_waits_for_a_full_datacenter()
    {
        var plan = ShortPlan.Read(World, out var fault);
        Assert.Equal("", fault);
        var starts = new Starts();

        var run = PlanRunner.Run(plan!, checkers: [.. AllCheckers.Create(), starts]);

        Assert.Null(run.Failure?.Message);
        var (waiter, younger) = (starts.Job("job-12"), starts.Job("job-1"));
        // The situation: the older job had an offer in one datacenter, and waited in the other one.
        Assert.Equal([("dc-a", false), ("dc-b", true)], starts.HasCoresAt(waiter, younger.AcceptedAt));
        Assert.True(waiter.AcceptedAt < younger.AcceptedAt);
        Assert.True(starts.Of(younger) < waiter.EndedAt, "job-1 waited for the end of job-12");
        Assert.True(starts.Of(younger) < starts.Of(waiter), "job-12 did not wait for the cores of 'uneven'");
    }

    private sealed class Starts() : Checker("starts", CheckerViews.Sent)
    {
        private readonly Dictionary<JobId, Instant> _first = [];
        private readonly List<(Instant At, string Datacenter, Message.SlotReserved Told)> _reserved = [];

        public override void OnSent(SimHost host, NodeId to, Message message)
        {
            if (message is Message.SlotReserved told) _reserved.Add((World.Now, host.Place.Datacenter, told));
        }

        /// <summary>What each datacenter had last told about the job's cores.</summary>
        public IEnumerable<(string, bool)> HasCoresAt(AcceptedJob job, Instant at) => _reserved
            .Where(one => one.Told.Slot.Job == job.Id && one.At <= at - Duration.FromSeconds(1))
            .GroupBy(one => one.Datacenter).OrderBy(told => told.Key, StringComparer.Ordinal)
            .Select(told => (told.Key, told.Last().Told.Wait == Duration.Zero));

        public override void OnProcessStarted(Workload process) =>
            _first.TryAdd(process.Attempt.Slot.Job, process.StartedAt);

        public AcceptedJob Job(string name) =>
            World.Clients.Accepted.Values.Single(job => job.Spec.Name == name);

        public Instant Of(AcceptedJob job) => _first.GetValueOrDefault(job.Id, Instant.Never);
    }
}
