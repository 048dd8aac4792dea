using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>The six architecture decisions name their parts. None of them may be deleted or left
/// unused.</summary>
public sealed class DecisionPartsTests
{
    private const string Page = "core/Decisions/README.md";

    private static readonly Dictionary<string, string> Parts = new()
    {
        ["AD-40"] = "IdempotencyKey IdempotencyKeyGenerator IdempotencyStatus IdempotencyEntry "
            + "IdempotencyConfig GateIdempotencyCache IdempotencyLedgerEntry ManagerIdempotencyLedger "
            + "IdempotencyReservedEvent IdempotencyCommittedEvent SubmitJob Accepted",
        ["AD-41"] = "ScalarKalmanFilter AdaptiveKalmanFilter ResourceMetrics ProcessResourceMonitor "
            + "ManagerLocalView ManagerClusterResourceView ManagerResourceGossip WorkerResourceReport "
            + "NodeHealthTracker HealthPiggyback ResourceGuard",
        ["AD-42"] = "TDigest LatencySlo LatencyObservation SloComplianceScore SloSummary SloHealthClassifier "
            + "ResourceAwareSloPredictor SloConfig",
        ["AD-43"] = "ActiveDispatch ExecutionTimeEstimator DatacenterCapacity ManagerHeartbeat "
            + "SpilloverDecision SpilloverEvaluator GateJobRouter DatacenterCapacityAggregator "
            + "CapacityConfig",
        ["AD-44"] = "RetryBudgetState BestEffortState RetryBudgetManager BestEffortManager RetryBudgetConfig "
            + "BestEffortConfig",
        ["AD-45"] = "ObservedLatencyState ObservedLatencyTracker DatacenterRoutingScore RoutingScorer "
            + "GateJobManager AdaptiveRoutingConfig",
    };

    // The command line is the client that makes keys.
    private static readonly Lazy<HashSet<string>> Used = new(() => UsedBy(
        typeof(GateNode), typeof(ManagerNode), typeof(WorkerNode),
        typeof(Shell.Cli.CliProgram).Assembly.GetTypes().Single(type => type.Name == "ClientKeys")));

    public static TheoryData<string> Decisions => [.. Parts.Keys];

    [Theory]
    [MemberData(nameof(Decisions))]
    public void A_node_uses_every_part(string decision) =>
        Rule.IsKept(Parts[decision].Split(' ').Where(part => !Used.Value.Contains(part))
            .Select(part => $"{decision} needs {part}; it is missing, or no node uses it"));

    [Theory]
    [MemberData(nameof(Decisions))]
    public void The_page_of_the_decisions_names_every_part_under_its_decision(string decision)
    {
        var row = File.ReadLines(Path.Combine(Repository.Root, Page))
            .Single(line => line.StartsWith($"| {decision} ", StringComparison.Ordinal));

        Rule.IsKept(Parts[decision].Split(' ')
            .Where(part => !row.Contains($"{part}`", StringComparison.Ordinal))
            .Select(part => $"{Page} does not name {part} under {decision}"));
    }

    [Fact]
    public void The_decisions_are_alone_in_their_room() => Assert.Equal(
        [
            "CapacitySpillover", "IdempotentSubmissions", "ResourceGuards", "RetriesAndBestEffort",
            "RouteLearning", "SloHealth",
        ],
        SourceTree.Core.Files.Select(file => file.Folder.Split('/')).Where(path => path[0] == "Decisions")
            .Select(path => path.ElementAtOrDefault(1)).Distinct());

    [Fact]
    public void A_type_that_exists_and_is_not_reached_does_not_count() =>
        Assert.DoesNotContain("SloHealthClassifier", UsedBy(typeof(TDigest)));

    /// <summary>The names of all types of core that these use, directly or through others.</summary>
    private static HashSet<string> UsedBy(params Type[] nodes)
    {
        var (found, open) = (nodes.ToHashSet(), new Stack<Type>(nodes));
        while (open.TryPop(out var type))
        {
            foreach (var used in FolderArrows.TypesUsedBy(type).SelectMany(FolderArrows.Parts))
                if (used.Assembly == typeof(GateNode).Assembly && found.Add(used)) open.Push(used);
        }

        return [.. found.Select(type => type.Name.Split('`')[0])];
    }
}
