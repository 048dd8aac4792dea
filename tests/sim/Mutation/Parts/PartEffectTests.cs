using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Tests.Sim.Transcripts;

namespace Hyperscale.Det.Tests.Sim.Mutation.Parts;

/// <summary>A part that is only computed, sent or shown does no work. So each part of the six decisions gets
/// a wrong value, and that must change where, when or how some job runs.</summary>
public sealed partial class PartEffectTests(ITestOutputHelper output)
{
    private static readonly WrongValue[] Wrong =
    [
        new("IdempotencyKey.Text", "\"one for all\""),
        new("IdempotencyKeyGenerator.Next", "IdempotencyKey.Of(clientId, 1, nonce)"),
        new("IdempotencyEntry.Status", "IdempotencyStatus.Pending") { Part = "IdempotencyStatus" },
        new("IdempotencyEntry.Fingerprint", "default"),
        new("IdempotencyConfig.CommittedTtl", "right * 100"),
        new("GateIdempotencyCache.TryReserve", "false"),
        new("IdempotencyLedgerEntry.Ended", "null"),
        new("ManagerIdempotencyLedger.Check", "DispatchStanding.Over"),
        new("IdempotencyReservedEvent.Key", "IdempotencyKey.Of(\"other\", 1, 0)"),
        // A gate checks both fields of this event, and stops. So the event is lost instead.
        new("KeyIndex.Commit", "") { Part = "IdempotencyCommittedEvent" },
        new("SubmitJob.Key", "null"),
        new("Accepted.WasDuplicate", "false"),

        new("ScalarKalmanFilter.Uncertainty", "1e15"),
        new("AdaptiveKalmanFilter.Estimate", "0"),
        new("ResourceMetrics.CpuPercent", "0"),
        new("ProcessResourceMonitor.Metrics", "default"),
        new("ManagerLocalView.Workers", "[]"),
        new("ManagerClusterResourceView.Resources", "Sum(new VersionVector([]))"),
        new("ManagerResourceGossip.OnWorkerReported", "GossipVerdict.Stale"),
        new("WorkerResourceReport.OverBudget", "\"full\""),
        new("NodeHealthTracker.Observe", "TrackerVerdict.Stale"),
        new("HealthPiggyback.Receive", "[]"),
        new("ResourceGuard.Step", "GuardVerdict.Accepted"),

        new("TDigest.QuantilePerMillion", "1"),
        new("LatencySlo.IsNone", "true"),
        new("LatencyObservation.P99Ms", "right * 100"),
        new("SloComplianceScore.Score", "0"),
        new("SloSummary.Score", "0"),
        new("SloHealthClassifier.Broken", "SloRule.None"),
        new("ResourceAwareSloPredictor.Predict", "null"),
        new("SloConfig.IsEnabled", "false"),

        new("ActiveDispatch.Duration", "Duration.FromSeconds(1000)"),
        new("ExecutionTimeEstimator.Play", "new(now, [], now, [])"),
        new("DatacenterCapacity.EstimatedWait", "Duration.Zero"),
        new("HeartbeatCapacity.EstimatedCoresFreeAt", "default") { Part = "ManagerHeartbeat" },
        new("SpilloverDecision.ShouldSpill", "false"),
        new("SpilloverEvaluator.Evaluate", "default"),
        new("GateJobRouter.Spill", "[]"),
        new(
            "DatacenterCapacityAggregator.View",
            "new(name.Text, 99, 99, new(Duration.Zero), 0, health, Duration.Zero, true)"),
        new("CapacityConfig.IsSpilloverEnabled", "false"),

        new("RetryBudgetState.Decide", "RetryDecision.JobExhausted"),
        new("BestEffortState.Enabled", "false"),
        new("RetryBudgetManager.Step", "RetryVerdict.Accepted"),
        new("BestEffortManager.NextDeadline", "Instant.Never"),
        new("RetryBudgetConfig.PerWorkflowDefault", "0"),
        new("BestEffortConfig.DefaultMinDcs", "64"),

        new("ObservedLatencyState.EwmaMs", "0"),
        new("ObservedLatencyTracker.GetBlendedLatency", "new(rttMs, 0, 0)"),
        new("DatacenterRoutingScore.Score", "-right"),
        new("RoutingScorer.GetBlendedLatency", "default"),
        new("GateJobManager.OnDispatched", "RouteVerdict.Accepted"),
        new("AdaptiveRoutingConfig.IsEnabled", "false"),
    ];

    private static readonly WrongValue OnlyShown = new("DatacenterRoutingScore.ObservedJobs", "7");

    [Fact]
    public void Every_part_has_a_wrong_value() => Assert.Equal(
        File.ReadLines(Path.Combine(TranscriptTests.Root, "core", "Decisions", "README.md"))
            .Where(line => line.StartsWith("| AD-", StringComparison.Ordinal))
            .SelectMany(line => PartName().Matches(line)).Select(match => match.Groups[1].Value),
        Wrong.Select(one => one.Part));

    [Fact(Explicit = true)]
    public void A_wrong_value_in_any_part_changes_what_becomes_of_a_job()
    {
        WrongValue[] all = [.. Wrong, OnlyShown];
        var simulator = new MutatedSimulator(WrongValue.Compile(all));
        var left = Enumerable.Range(1, all.Length).ToDictionary(number => number, _ => "is never read");
        foreach (var name in Stories.Names)
        {
            var story = (Action<ISet<string>>)simulator.SwitchTo(0)
                .Call(typeof(Stories), nameof(Stories.Prepare), name)!;
            var right = new HashSet<string>();
            simulator.TakeHits();
            story(right);
            var hits = simulator.TakeHits();
            foreach (var number in left.Keys.Where(one => hits[one] > 0).ToList())
            {
                simulator.SwitchTo(number);
                var wrong = new HashSet<string>();
                // A node that only notices the wrong value, and stops, shows no work of the part.
                var stop = Record.Exception(() => story(wrong));
                left[number] = stop is null ? "changes nothing" : $"stops a node: {stop.Message}";
                if (stop is null ? wrong.SetEquals(right) : wrong.IsSubsetOf(right)) continue;
                output.WriteLine($"{all[number - 1].Member} changes '{name}'");
                left.Remove(number);
            }
        }

        var idle = string.Join('\n', left.Select(one => $"{all[one.Key - 1].Member} {one.Value}"));
        Assert.True(idle == $"{OnlyShown.Member} changes nothing", idle);
    }

    [GeneratedRegex(@"(\w+)`")]
    private static partial Regex PartName();
}
