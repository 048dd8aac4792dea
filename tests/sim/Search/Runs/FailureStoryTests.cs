using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

[Slow]
public sealed class FailureStoryTests
{
    private const string Command = "hyperscale-sim replay --seed 1";

    private static readonly Plan Smoke = PlanGenerator.Generate(1, Profile.Smoke);
    private static readonly RunFailure Rule = RunFailure.Of(new CheckFailedException("a-rule", "it broke"));

    [Theory]
    [InlineData("smoke", @"step \d+, \d+\.\d{3}s: \S+ .*\n {8}core/\S+\.cs:\d+: ")]
    [InlineData("completion", @"step \d+: .* gate \(BestEffortManager\): ")]
    [InlineData("cores", @"step \d+: ")]
    public void A_story_has_the_rule_then_numbered_steps_then_the_commands(string profile, string step)
    {
        var story = new FailureStory();
        var plan = AllProfiles.Named(profile)!.Draw(1);
        plan.Tell(story);

        var lines = Write(story, Rule);

        Assert.Equal("broken: a-rule: it broke", lines[0]);
        Assert.Matches(step, string.Join('\n', lines));
        Assert.Equal(plan.HasPage, lines.Contains($"    {Command} --html run.html"));
        Assert.Equal(["to make it smaller:", "    hyperscale-sim shrink --seed 1"], lines[^2..]);
    }

    [Fact]
    public void The_causes_of_a_job_that_ends_lead_back_to_its_workload()
    {
        var story = new FailureStory();
        var failure = PlanRunner.Run(Smoke, story.Watch().Cluster, checkers: [new NoJobEnds()]).Failure!;

        var text = string.Join('\n', Write(story, failure));

        Assert.Matches(
            @"(?s)the causes of the step that broke it.* exit with code .*sends AttemptFinished.*"
            + @"sends SlotFinished.*core/Nodes/Gate/JobEnds\.cs:\d+: JobEnded[^\n]*Completed",
            text);
    }

    [Fact]
    public void The_line_of_an_effect_is_the_one_that_made_it()
    {
        var lines = new HashSet<(string Line, string Kind)>();
        var watcher = new StepWatcher { Seen = step => lines.UnionWith(ListLines(step)) };

        PlanRunner.Run(Smoke, watcher.Cluster);

        Assert.Contains(lines, one => one.Line.StartsWith("core/Decisions/", StringComparison.Ordinal));
        Assert.All(lines, one => Assert.Contains(one.Kind, ReadAround(one.Line), StringComparison.Ordinal));

        static IEnumerable<(string, string)> ListLines(SeenStep step) =>
            from one in step.Inner.Concat(step.Effects)
            let kind = one.Effect switch
            {
                NodeEffect.Emit { Event: TelemetryEvent.JobEnded or TelemetryEvent.SlotAssigned } emit =>
                    emit.Event.GetType().Name,
                NodeEffect.Send { Message: Message.StartAttempt } => nameof(Message.StartAttempt),
                VsrEffect.Send { Message: VsrMessage.PrepareOk } => nameof(VsrMessage.PrepareOk),
                _ => one.Effect.GetType().Namespace!.Contains("RouteLearning") ? "Emit" : null,
            }
            where kind is not null
            select (one.Line!, kind);

        static string ReadAround(string line) => string.Join(
            '\n',
            MutantShelf.Sources[line.Split(':')[0]].Split('\n')
                .Skip(int.Parse(line.Split(':')[1], CultureInfo.InvariantCulture) - 3).Take(6));
    }

    [Theory]
    [InlineData("smoke")]
    [InlineData("retries")]
    [InlineData("cores")]
    public void A_trace_numbers_its_steps_and_changes_no_hash(string profile)
    {
        var plan = AllProfiles.Named(profile)!.Draw(1);
        using var trace = new StringWriter();
        var watcher = new StepWatcher { Trace = trace };

        Assert.Equal(plan.Run().Hash, plan.Watch(watcher).Hash);

        var numbers = Regex.Matches($"{trace}", @"(?m)^ *step (\d+)").Select(step => step.Groups[1].Value);
        Assert.Equal(Enumerable.Range(1, (int)watcher.Count).Select(number => $"{number}"), numbers);
    }

    [Fact]
    public void A_fault_is_told_although_many_steps_have_followed()
    {
        var story = new FailureStory();
        story.AddFault(Instant.Zero, "a gate crashes");
        for (var step = 0; step < 100; step++) story.AddStep($"step {step}");

        Assert.Equal(["the faults:", "    0.000s a gate crashes"], Write(story, Rule)[1..3]);
    }

    [Fact]
    public void A_seed_tells_its_last_faults()
    {
        var story = new FailureStory();
        AllProfiles.Named("one-fault")!.Draw(13).Tell(story);

        var lines = Write(story, Rule);

        Assert.Equal("the faults:", lines[1]);
        Assert.Matches("""^    \d+\.\d{3}s \{"fault":""", lines[2]);
    }

    [Fact]
    public void A_broken_assertion_leads_to_its_line()
    {
        var thrown = Assert.Throws<InvariantViolationException>(
            () => new Topology("t", [], []).ReplicasOfGroup(0));
        var failure = RunFailure.Of(new CheckFailedException("invariants", "a node has thrown", thrown));

        Assert.Matches(
            @"^    at \S+Topology\.ReplicasOfGroup in .*Topology\.cs:line \d+$", Write(new(), failure)[1]);
    }

    private static string[] Write(FailureStory story, RunFailure failure)
    {
        using var output = new StringWriter { NewLine = "\n" };
        story.Write(output, failure, Command);
        return output.ToString().TrimEnd().Split('\n');
    }

    private sealed class NoJobEnds() : Checker("no-job-ends", CheckerViews.Steps)
    {
        public override void OnStep(
            SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
        {
            foreach (var effect in effects)
                if (effect
                    is NodeEffect.Emit { Event: TelemetryEvent.JobEnded { State: JobState.Completed } })
                    throw new CheckFailedException(Name, "a job has completed");
        }
    }
}
