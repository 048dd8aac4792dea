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
              "requestsPerSecondMax": 5000, "lostSamplePerThousand": 0, "lateSamplePerThousand": 0,
              "processReadingPerThousand": 500, "pausePerThousand": 500, "looseThrottlePerThousand": 0,
              "missedKillPerThousand": 0 },
            "gate": { "resendInterval": "500ms", "watchDeadline": "10s", "forwardDeadline": "5s",
              "defaultDeadlineAllowance": "1m", "waitersMax": 10000, "liveJobsMax": 100000,
              "endedJobsMax": 10000, "snapshotEveryRecords": 10000, "replicaTimes": {
              "heartbeatInterval": "500ms", "suspectAfter": "2s500ms", "leaseTerm": "2s",
              "leaseTermMin": "600ms" }, "liveBytesMax": 134217728, "logBytesMax": 1073741824,
              "snapshotStepBytes": 262144, "replicaLimits": { "batchEntriesMax": 256,
              "batchBytesMax": 1048576, "windowMax": 4, "inFlightMax": 4096, "inFlightBytesMax": 8388608,
              "keptEntries": 8192, "keptBytes": 16777216, "hintEvery": 64, "recordBytesMax": 8388608 },
              "submissionsMax": 2048, "resumedAtOnce": 128, "resumeInterval": "10ms", "idempotency": {
              "pendingTtl": "1m", "committedTtl": "5m", "rejectedTtl": "2s", "maxEntries": 64,
              "cleanupInterval": "1s", "waitForPending": true, "pendingWaitTimeout": "3s" }, "retryBudget": {
              "default": 10, "max": 50, "perWorkflowDefault": 3, "perWorkflowMax": 5 }, "bestEffort": {
              "defaultMinDcs": 1, "defaultDeadline": null, "deadlineMax": "4w2d",
              "lateResults": "updateResult", "checkInterval": "5s" }, "capacity": {
              "isSpilloverEnabled": true, "maxWait": "2s", "maxLatencyPenaltyMs": 1000,
              "minImprovementRatio": 0.5, "stalenessThreshold": "5s", "heartbeatInterval": "5s",
              "jobMaxWait": "1m" }, "managerStaleness": "5s", "routing": { "isEnabled": true,
              "ewmaAlpha": 0.2, "minSamples": 10, "maxStaleness": "5m", "latencyCapMs": 60000 }, "slo": {
              "isEnabled": true, "tDigestDelta": 100, "tDigestMaxUnmerged": 2048,
              "windowDuration": "4s524ms785us158ns", "maxWindows": 5,
              "evaluationWindow": "22s623ms925us790ns", "target": { "p50Ms": null, "p95Ms": null,
              "p99Ms": null, "isNone": true }, "p50Weight": 0.2, "p95Weight": 0.5, "p99Weight": 0.3,
              "minSampleCount": 1, "slow": { "p50": 1.5, "p95": 2, "p99": 3 }, "summaryTtl": "10s",
              "levels": { "exceeding": 0.8, "meeting": 1, "warning": 1.2, "violating": 1.5 },
              "unhealthyP99Ratio": 5, "sustained": { "busy": "1m", "degraded": "3m", "unhealthy": "5m" },
              "prediction": { "isEnabled": true, "cpuCorrelation": 0.7, "memoryCorrelation": 0.4,
              "blendWeight": 0.4 }, "windowsJudged": 5 }, "hysteresis": { "holdDown": "30s",
              "switchBelow": 0.8, "weights": { "utilization": 0.5, "circuits": 0.2, "preferred": 0.9 } },
              "files": { "storeBytesMax": 1073741824 }, "archive": null },
            "manager": { "leaseTerm": "10s", "resendInterval": "500ms", "heartbeatInterval": "1s",
              "reservationTerm": "1m", "liveSlotsMax": 10000, "workersMax": 10000,
              "snapshotEveryRecords": 10000, "replicaTimes": { "heartbeatInterval": "500ms",
              "suspectAfter": "2s500ms", "leaseTerm": "2s", "leaseTermMin": null },
              "ledgerBytesMax": 268435456, "logBytesMax": 1073741824, "replicaLimits": {
              "batchEntriesMax": 256, "batchBytesMax": 1048576, "windowMax": 4, "inFlightMax": 4096,
              "inFlightBytesMax": 8388608, "keptEntries": 8192, "keptBytes": 16777216, "hintEvery": 64,
              "recordBytesMax": 8388608 }, "forecastMax": 256, "idempotency": { "pendingTtl": "1m",
              "committedTtl": "5m", "rejectedTtl": "2s", "maxEntries": 64, "cleanupInterval": "1s",
              "waitForPending": true, "pendingWaitTimeout": "3s" }, "slo": { "isEnabled": true,
              "tDigestDelta": 100, "tDigestMaxUnmerged": 2048, "windowDuration": "4s524ms785us158ns",
              "maxWindows": 5, "evaluationWindow": "22s623ms925us790ns", "target": { "p50Ms": null,
              "p95Ms": null, "p99Ms": null, "isNone": true }, "p50Weight": 0.2, "p95Weight": 0.5,
              "p99Weight": 0.3, "minSampleCount": 1, "slow": { "p50": 1.5, "p95": 2, "p99": 3 },
              "summaryTtl": "10s", "levels": { "exceeding": 0.8, "meeting": 1, "warning": 1.2,
              "violating": 1.5 }, "unhealthyP99Ratio": 5, "sustained": { "busy": "1m", "degraded": "3m",
              "unhealthy": "5m" }, "prediction": { "isEnabled": true, "cpuCorrelation": 0.7,
              "memoryCorrelation": 0.4, "blendWeight": 0.4 }, "windowsJudged": 5 }, "files": {
              "storeBytesMax": 1073741824 }, "deadAfter": "12s", "gatherTerm": "2s",
              "deadAfterTakeover": "14s400ms" },
            "worker": { "cores": 1, "heartbeatInterval": "1s", "resendInterval": "500ms",
              "stopGrace": "500ms", "finishedMax": 4096, "resources": { "isEnabled": true,
              "sampleInterval": "500ms", "warnThreshold": 0.7, "throttleThreshold": 0.85, "killThreshold": 1,
              "gracePeriod": "2s", "processNoise": 10, "measurementNoise": 25 }, "slo": { "isEnabled": true,
              "tDigestDelta": 100, "tDigestMaxUnmerged": 2048, "windowDuration": "4s524ms785us158ns",
              "maxWindows": 5, "evaluationWindow": "22s623ms925us790ns", "target": { "p50Ms": null,
              "p95Ms": null, "p99Ms": null, "isNone": true }, "p50Weight": 0.2, "p95Weight": 0.5,
              "p99Weight": 0.3, "minSampleCount": 1, "slow": { "p50": 1.5, "p95": 2, "p99": 3 },
              "summaryTtl": "10s", "levels": { "exceeding": 0.8, "meeting": 1, "warning": 1.2,
              "violating": 1.5 }, "unhealthyP99Ratio": 5, "sustained": { "busy": "1m", "degraded": "3m",
              "unhealthy": "5m" }, "prediction": { "isEnabled": true, "cpuCorrelation": 0.7,
              "memoryCorrelation": 0.4, "blendWeight": 0.4 }, "windowsJudged": 5 }, "files": {
              "storeBytesMax": 1073741824 } },
            "client": { "callDeadline": "15s", "backoffMin": "100ms", "backoffMax": "5s",
              "giveUpAfter": "30s", "pendingMax": 10000 } },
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
    private static readonly Probe[] Situations =
    [
        Probe.JobCompleted,
        Probe.AllDatacentersReported,
    ];

    [Fact]
    public void The_rule_steady_is_quiet_holds()
    {
        var plan = PlanFile.Read(World, out var fault);
        Assert.Equal("", fault);

        var run = PlanRunner.Run(plan!);

        Assert.Null(run.Failure?.Message);
        Assert.DoesNotContain(Situations, situation => run.Coverage.Count(situation) == 0);
    }
}
