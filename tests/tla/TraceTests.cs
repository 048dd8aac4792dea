using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Checkers.Specs;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Tests.Sim;

namespace Hyperscale.Det.Tests.Tla;

/// <summary>The trace specification accepts real runs, and it judges changed ones as its executable form
/// does.</summary>
public sealed partial class TraceTests : IDisposable
{
    private const int Replicas = 3;
    private const string Heading = "group g: a b c";

    private static readonly VsrAction[] Actions = Enum.GetValues<VsrAction>();

    private static readonly Lazy<GroupTrace> WithEveryAction = new(() => Enumerable.Range(1, 500)
        .Select(seed => PlanGenerator.Generate((ulong)seed, Profile.Smoke))
        .Where(plan => plan.Topology.Gates == Replicas && plan.Faults.OfType<PlannedFault.DiskLoss>().Any())
        .SelectMany(TracesOf)
        .First(trace => trace.Steps.DistinctBy(step => step.Action).Count() == Actions.Length));

    private readonly string _folder = Directory.CreateTempSubdirectory("traces").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Exported_runs_and_every_action_are_accepted()
    {
        var run = await SimProcess.Run("run", "--seeds", "2", "--twice-every", "1", "--tla-traces", _folder);
        Write("every-action", WithEveryAction.Value.Lines());

        var (exitCode, output, error) = await ModelChecker.CheckTraces(Directory.GetFiles(_folder));

        Assert.Equal(0, run.ExitCode);
        Assert.True(exitCode == 0, output + error);
        Assert.Matches(@"smoke-1\.trace: accepted: \d{3,} steps", output);
    }

    [Theory]
    [InlineData(32)]
    [InlineData(400, Explicit = true)]
    public async Task Both_forms_reject_a_changed_trace_at_the_same_step(int changes)
    {
        var rng = new Rng(1);
        var traces = Enumerable.Range(0, changes)
            .Select(i => Changed(Actions[i % Actions.Length], rng)).ToList();
        string[] files =
            [.. traces.Select((steps, i) => Write($"{i}", [Heading, .. steps.Select(step => $"{step}")]))];

        var (exitCode, output, error) = await ModelChecker.CheckTraces(files);

        Assert.True(exitCode == 1, output + error);
        Assert.Equal(files.Zip(traces, VerdictOfModel), output.TrimEnd().Split('\n'));
    }

    [Theory(Explicit = true)]
    [InlineData("prepare-ok-before-durable", "SendsAck")]
    [InlineData("quorum-minus-one", "Applies")]
    public async Task The_trace_of_a_mutant_is_rejected(string mutant, string action)
    {
        await SimProcess.Run(
            "run", "--seeds", "5", "--twice-every", "0", "--mutant", mutant, "--tla-traces", _folder);

        var (exitCode, output, _) = await ModelChecker.CheckTraces(Directory.GetFiles(_folder));

        Assert.Equal(1, exitCode);
        Assert.Contains($"rejected: <<\"{action}\"", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(Heading + "\n<<\"Sync\", 0, 0", 2)]
    [InlineData(Heading + "\n<<\"Restarts\", 3, 0, 0, <<0, 0>>, 0>>", 2)]
    public async Task A_file_that_is_no_trace_is_an_error(string text, int line)
    {
        var file = Write("bad", [text]);

        var (exitCode, _, error) = await ModelChecker.CheckTraces(file);

        Assert.Equal(2, exitCode);
        Assert.StartsWith($"{file}:{line}: expected", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Both_forms_have_the_same_actions() => Assert.Equivalent(
        Enum.GetNames<VsrAction>(),
        ActionName().Matches(Specifications.Read("PerJobVsrTrace.tla")).Select(one => one.Groups[1].Value),
        strict: true);

    private static IEnumerable<GroupTrace> TracesOf(Plan plan)
    {
        var checker = new VsrSpecification { KeepsSteps = true };
        Assert.Null(PlanRunner.Run(plan, checkers: [checker]).Failure);
        return checker.Traces.Where(trace => trace.Replicas.Count == Replicas)
            .OrderBy(trace => trace.Steps.Count);
    }

    /// <summary>Changes a step with this action. Keeps the way there and some later steps.</summary>
    private static List<VsrStep> Changed(VsrAction action, Rng rng)
    {
        var steps = WithEveryAction.Value.Steps;
        var (at, step) = rng.Pick(steps.Index().Where(one => one.Item.Action == action).Take(4).ToArray());
        VsrStep[][] changes =
        [
            [],
            [step, step],
            [step with { Replica = (step.Replica + 1) % Replicas }],
            [step with { View = step.View + 1 }],
            [step with { Op = step.Op + 1 }],
            [step with { Op = 0, LastNormalView = step.LastNormalView + 1 }],
            [step with { Entry = ModelEntry.Unknown }],
            [step with { Action = rng.Pick(Actions) }],
        ];
        var before = steps.Take(at).Where(one => one.Action < VsrAction.Stores);
        return [.. before, .. rng.Pick(changes), .. steps.Skip(at + 1).Take(10)];
    }

    private static string VerdictOfModel(string file, List<VsrStep> steps)
    {
        var model = new VsrModel(Replicas);
        return steps.FindIndex(step => model.Take(step) is not null) is var at and >= 0
            ? $"{file}:{at + 2}: rejected: {steps[at]}"
            : $"{file}: accepted: {steps.Count} steps of 1 groups";
    }

    private string Write(string name, IEnumerable<string> lines)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllLines(path, lines);
        return path;
    }

    [GeneratedRegex("(?:ta|sha) = \"(\\w+)\"")]
    private static partial Regex ActionName();
}
