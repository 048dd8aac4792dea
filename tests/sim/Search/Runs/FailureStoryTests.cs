using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class FailureStoryTests
{
    private static readonly RunFailure Rule = RunFailure.Of(new CheckFailedException("a-rule", "it broke"));

    [Theory]
    [InlineData("smoke", @"\d+\.\d{3}s gate-\d \(GateNode\) gets \w+ from ")]
    [InlineData("completion", @"gate \(BestEffortManager\): ")]
    public void A_story_has_the_rule_then_the_last_steps_and_their_machines_then_the_command(
        string profile, string step)
    {
        var story = new FailureStory();
        AllProfiles.Named(profile)!.Draw(1).Tell(story);

        var lines = Write(story, Rule);

        Assert.Equal("broken: a-rule: it broke", lines[0]);
        lines = lines[Array.IndexOf(lines, "the last steps:")..];
        Assert.Equal(["to repeat it:", "    the command"], lines[^2..]);
        Assert.InRange(lines.Length, 10, 34);
        Assert.Matches(step, string.Join('\n', lines));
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
        AllProfiles.Named("one-fault")!.Draw(1).Tell(story);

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
        story.Write(output, failure, "the command");
        return output.ToString().TrimEnd().Split('\n');
    }
}
