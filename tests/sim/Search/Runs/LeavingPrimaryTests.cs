using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

[Slow]
public sealed class LeavingPrimaryTests
{
    // A primary commits entries, drops them and leaves its view, all in one step. That depends on the seed.
    private const string World = """
        {
          "format": 1,
          "seed": 134,
          "profile": "files",
          "topology": {
            "gates": 2,
            "ledgerGroups": 64,
            "datacenters": [ { "name": "dc-a", "managers": 1, "workerCores": [ 2 ] } ],
            "clients": 1 },
          "options": {
            "families": [ "loss", "duplication", "slowProcess", "diskFull" ],
            "network": { "localLatency": "80us412ns", "wanLatencyMin": "2ms",
              "wanLatencyMax": "16ms301us565ns", "tailDoublings": 0, "lossPerMillion": 2000,
              "duplicatePerMillion": 10000, "reorderPerMillion": 0, "reorderBy": "1s515ms389us38ns",
              "stragglerPerMillion": 0, "corruptPerMillion": 0, "stallLimit": "8s681ms179us933ns",
              "connectTimeout": "4s503ms798us41ns", "queueMax": 4096 },
            "disk": { "syncMin": "455us822ns", "tailDoublings": 2, "segmentBytes": 262144,
              "batchRecordsMax": 1, "sealAfter": "20ms" },
            "host": { "batchMax": 1, "batchCost": "1ms", "bootTime": "462ms947us225ns", "mailboxMax": 4096,
              "invariantsEvery": 16, "lookInterval": "1s", "pressedPerThousand": 0 },
            "workload": { "reportInterval": "1s", "failPerThousand": 0, "hangPerThousand": 0,
              "noStartPerThousand": 0, "stubbornPerThousand": 0, "runawayPerThousand": 0,
              "requestsPerSecondMax": 5000, "hasLoadMachines": false, "lostSamplePerThousand": 0,
              "lateSamplePerThousand": 0, "processReadingPerThousand": 500, "pausePerThousand": 500,
              "looseThrottlePerThousand": 0, "missedKillPerThousand": 0 },
            "gate": { "snapshotEveryRecords": 100, "replicaLimits": { "batchEntriesMax": 3,
              "batchBytesMax": 2301, "windowMax": 2, "inFlightMax": 6, "inFlightBytesMax": 6435,
              "keptEntries": 16 }, "idempotency": { "pendingTtl": "5s", "committedTtl": "15s",
              "rejectedTtl": "2s", "maxEntries": 64, "cleanupInterval": "1s", "pendingWaitTimeout": "3s" },
              "retryBudget": { "perWorkflowDefault": 4, "perWorkflowMax": 4 }, "bestEffort": {
              "defaultDeadline": "15s", "checkInterval": "29s" }, "capacity": { "stalenessThreshold": "5s",
              "jobMaxWait": "5m" }, "managerStaleness": "5s", "routing": { "minSamples": 1,
              "maxStaleness": "10s" }, "slo": { "windowDuration": "1s346ms405us222ns",
              "evaluationWindow": "6s732ms26us110ns", "target": { "p50Ms": 1, "p95Ms": 1, "p99Ms": 2,
              "isNone": false } } },
            "manager": { "leaseTerm": "4s", "heartbeatInterval": "2s", "reservationTerm": "15s",
              "replicaLimits": { "batchEntriesMax": 3, "batchBytesMax": 2301, "windowMax": 2,
              "inFlightMax": 6, "inFlightBytesMax": 6435, "keptEntries": 16 }, "forecastMax": 1,
              "idempotency": { "pendingTtl": "5s", "committedTtl": "15s", "rejectedTtl": "2s",
              "maxEntries": 64, "cleanupInterval": "1s", "pendingWaitTimeout": "3s" }, "slo": {
              "windowDuration": "1s346ms405us222ns", "evaluationWindow": "6s732ms26us110ns", "target": {
              "p50Ms": 1, "p95Ms": 1, "p99Ms": 2, "isNone": false } }, "deadAfter": "4s800ms",
              "gatherTerm": "800ms", "deadAfterTakeover": "7s200ms" },
            "worker": { "resources": { "sampleInterval": "200ms", "gracePeriod": "2s" } } },
          "faultsEnd": "30s",
          "settleWithin": "15m",
          "faults": [
            { "fault": "slowProcess", "until": "26s964ms570us809ns", "node": "gate-2",
              "perBatch": "225ms570us690ns", "at": "13s983ms545us889ns" },
            { "fault": "slowProcess", "until": "14s751ms805us415ns", "node": "gate-1",
              "perBatch": "28ms95us595ns", "at": "2s147ms896us734ns" },
            { "fault": "diskFull", "until": "53s975ms571us410ns", "node": "gate-1", "at": "23s219ms457us640ns"
            } ],
          "operations": [
            { "operation": "submit", "job": { "name": "job-1", "datacenters": 1, "preferred": [], "only": [],
              "retryBudget": null, "retryBudgetPerWorkflow": 0, "bestEffort": null, "workflows": [ {
              "kind": "http", "cores": 1, "duration": "6s929ms8us813ns", "timeout": "2s611ms50us820ns",
              "dependsOn": [], "workers": 1, "pause": null } ], "slo": null, "files": [],
              "usesWebSocket": false, "target": "target-2.test" }, "watches": true, "key": null,
              "at": "6s470ms163us997ns", "client": 0 } ],
          "overrides": [],
          "build": null,
          "clientBuild": null,
          "targets": [
            { "host": "target-1.test", "requestsPerSecondMax": 10000, "saturatedTimes": 1,
              "latencyPerThousand": 1000, "errorsPerThousand": 0, "distances": [ { "datacenter": "dc-a",
              "roundTrip": "102ms826us819ns" } ], "spells": [] },
            { "host": "target-2.test", "requestsPerSecondMax": 1000000000, "saturatedTimes": 20,
              "latencyPerThousand": 500, "errorsPerThousand": 7, "distances": [], "spells": [ {
              "at": "10s705ms261us397ns", "until": "22s18ms37us692ns", "times": 1, "errorsPerThousand": 0,
              "unansweredPerThousand": 427 } ] } ],
          "goodput": null }
        """;

    private static readonly Probe[] Situations = [Probe.LogWaitedForRoom];

    [Fact]
    public void The_rule_one_history_holds()
    {
        var plan = ShortPlan.Read(World, out var fault);
        Assert.Equal("", fault);

        var run = PlanRunner.Run(plan!);

        Assert.Null(run.Failure?.Message);
        Assert.DoesNotContain(Situations, situation => run.Coverage.Count(situation) == 0);
    }
}
