using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>A backup's answer to a commit must not look like a gap, or entries are sent again.</summary>
public sealed class NeedlessResendTests
{
    // Seed 1 of profile users, made smaller.
    private const string World = """
        {
          "format": 1,
          "seed": 1,
          "profile": "users",
          "topology": {
            "gates": 1,
            "ledgerGroups": 1,
            "datacenters": [ { "name": "dc-a", "managers": 3, "workerCores": [ 2, 2 ] } ],
            "clients": 2 },
          "options": {
            "families": [],
            "network": { "localLatency": "393us304ns", "wanLatencyMin": "2ms",
              "wanLatencyMax": "74ms779us475ns", "tailDoublings": 0, "lossPerMillion": 0,
              "duplicatePerMillion": 0, "reorderPerMillion": 0, "reorderBy": "909ms225us799ns",
              "stragglerPerMillion": 0, "corruptPerMillion": 0, "stallLimit": "12s170ms358us434ns",
              "connectTimeout": "4s688ms371us828ns", "queueMax": 4096 },
            "disk": { "syncMin": "592us616ns", "tailDoublings": 2, "segmentBytes": 262144,
              "batchRecordsMax": 1, "sealAfter": "20ms" },
            "host": { "batchMax": 1, "batchCost": "20us", "bootTime": "430ms981us841ns", "mailboxMax": 4096,
              "invariantsEvery": 16, "lookInterval": "1s", "pressedPerThousand": 0 },
            "workload": { "reportInterval": "200ms", "failPerThousand": 0, "hangPerThousand": 0,
              "noStartPerThousand": 0, "stubbornPerThousand": 0, "runawayPerThousand": 0,
              "requestsPerSecondMax": 5000, "hasLoadMachines": false, "lostSamplePerThousand": 0,
              "lateSamplePerThousand": 0, "processReadingPerThousand": 500, "pausePerThousand": 500,
              "looseThrottlePerThousand": 0, "missedKillPerThousand": 0 },
            "gate": { "defaultDeadlineAllowance": "1m", "idempotency": { "rejectedTtl": "2s",
              "maxEntries": 64, "cleanupInterval": "1s", "pendingWaitTimeout": "3s" }, "retryBudget": {
              "default": 10 }, "bestEffort": { "lateResults": "updateResult" }, "capacity": { "maxWait": "2s",
              "maxLatencyPenaltyMs": 1000, "stalenessThreshold": "5s", "jobMaxWait": "1m" },
              "managerStaleness": "5s", "slo": { "windowDuration": "4s524ms785us158ns",
              "evaluationWindow": "22s623ms925us790ns", "minSampleCount": 1, "summaryTtl": "10s" } },
            "manager": { "heartbeatInterval": "1s", "idempotency": { "rejectedTtl": "2s", "maxEntries": 64,
              "cleanupInterval": "1s", "pendingWaitTimeout": "3s" }, "slo": {
              "windowDuration": "4s524ms785us158ns", "evaluationWindow": "22s623ms925us790ns",
              "minSampleCount": 1, "summaryTtl": "10s" } },
            "worker": { "resources": { "sampleInterval": "500ms", "gracePeriod": "2s" } } },
          "faultsEnd": "1m25s144ms735us353ns",
          "settleWithin": "7m",
          "faults": [],
          "operations": [
            { "operation": "submit", "job": { "name": "job-7", "datacenters": 1, "preferred": [ "dc-a" ],
              "only": [ "dc-a" ], "retryBudget": null, "retryBudgetPerWorkflow": null, "bestEffort": {
              "enabled": true, "minDcs": 1, "deadline": "9s954ms48us739ns", "waitForAll": true },
              "workflows": [ { "kind": "http", "cores": 2, "duration": "3s86ms656us709ns",
              "timeout": "2s998ms898us673ns", "dependsOn": [], "workers": 1, "pause": null }, {
              "kind": "exec", "cores": 1, "duration": "6s328ms788us690ns", "timeout": "1s581ms614us119ns",
              "dependsOn": [ 0 ], "workers": 1, "pause": null } ], "slo": { "p50Ms": 1, "p95Ms": 1, "p99Ms": 1
              }, "files": [], "usesWebSocket": false, "target": "target-1.test" }, "watches": true,
              "key": "key of job-7", "at": "10s230ms476us114ns", "client": 1 },
            { "operation": "submit", "job": { "name": "job-9", "datacenters": 1, "preferred": [ "dc-a" ],
              "only": [ "dc-a" ], "retryBudget": null, "retryBudgetPerWorkflow": null, "bestEffort": null,
              "workflows": [ { "kind": "http", "cores": 2, "duration": "6s179ms510us136ns",
              "timeout": "641ms226us124ns", "dependsOn": [], "workers": 1, "pause": null }, { "kind": "http",
              "cores": 1, "duration": "264ms315us689ns", "timeout": "1s993ms782us128ns", "dependsOn": [ 0 ],
              "workers": 1, "pause": null }, { "kind": "http", "cores": 2, "duration": "8s775ms612us509ns",
              "timeout": "1s304ms619us408ns", "dependsOn": [], "workers": 1, "pause": null } ], "slo": {
              "p50Ms": null, "p95Ms": 4, "p99Ms": null }, "files": [], "usesWebSocket": false,
              "target": "target-2.test" }, "watches": true, "key": null, "at": "11s756ms571us323ns",
              "client": 1 },
            { "operation": "submit", "job": { "name": "job-12", "datacenters": 1, "preferred": [ "dc-a" ],
              "only": [], "retryBudget": null, "retryBudgetPerWorkflow": 3, "bestEffort": null, "workflows": [
              { "kind": "http", "cores": 1, "duration": "387ms237us541ns", "timeout": "2s279ms619us317ns",
              "dependsOn": [], "workers": 1, "pause": null } ], "slo": { "p50Ms": null, "p95Ms": null,
              "p99Ms": 2 }, "files": [], "usesWebSocket": false, "target": "target-2.test" }, "watches": true,
              "key": "client-0:0:0695ed5f53ada6c8", "at": "9s725ms988us535ns", "client": 0 },
            { "operation": "submit", "job": { "name": "job-13", "datacenters": 1, "preferred": [], "only": [
              "dc-a" ], "retryBudget": null, "retryBudgetPerWorkflow": null, "bestEffort": null,
              "workflows": [ { "kind": "http", "cores": 2, "duration": "1s840ms968us372ns",
              "timeout": "657ms961us114ns", "dependsOn": [], "workers": 1, "pause": null }, { "kind": "http",
              "cores": 1, "duration": "9s102ms794us166ns", "timeout": "824ms93us761ns", "dependsOn": [],
              "workers": 1, "pause": null } ], "slo": { "p50Ms": null, "p95Ms": 4, "p99Ms": null },
              "files": [], "usesWebSocket": false, "target": "target-2.test" }, "watches": true,
              "key": "client-1:0:0695ed5f53ada6c8", "at": "2s621ms859us284ns", "client": 1 } ],
          "overrides": [],
          "build": null,
          "clientBuild": null,
          "targets": [
            { "host": "target-1.test", "requestsPerSecondMax": 10000, "saturatedTimes": 1,
              "latencyPerThousand": 1000, "errorsPerThousand": 45, "distances": [], "spells": [] },
            { "host": "target-2.test", "requestsPerSecondMax": 1000000000, "saturatedTimes": 300,
              "latencyPerThousand": 5000, "errorsPerThousand": 0, "distances": [], "spells": [] } ],
          "goodput": null }
        """;

    // What the run met before it failed. Keep those that the bug needs.
    private static readonly Probe[] Situations = [Probe.JobCompleted];

    [Fact]
    public void The_rule_steady_is_quiet_holds()
    {
        var plan = ShortPlan.Read(World, out var fault);
        Assert.Equal("", fault);

        var run = PlanRunner.Run(plan!);

        Assert.Null(run.Failure?.Message);
        Assert.DoesNotContain(Situations, situation => run.Coverage.Count(situation) == 0);
    }
}
