using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>Which schedules of real nodes a bounded search runs.</summary>
[Slow]
public sealed class BoundedSearchTests
{
    private static readonly BoundedProgram Small =
        new("small", new(Gates: 1, Managers: [1]), Cue.First<Message.ClientCall>(), []) { Workloads = 1 };

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "a b c")]
    [InlineData(2, "a aa ab ac b ba bb bc c ca cb cc")]
    public void It_takes_each_departure_at_a_place_up_to_the_bound(int bound, string expected)
    {
        var taken = new SortedSet<string>(StringComparer.Ordinal);
        var sofar = new Dictionary<object, string>();
        Departure Mark(string name) => new(name, at => at.Has<Message.StartSlot>(), at =>
        {
            taken.Add(sofar[at.World] = sofar.GetValueOrDefault(at.World) + name);
            at.Rounds.Record(at.Receiver, name);
            return at.World.Now;
        });
        var program = Small with
        {
            Begins = Cue.First<Message.StartSlot>(),
            Lasts = Duration.Zero,
            Departures = [Mark("a"), Mark("b"), Mark("c")],
        };

        var result = Batch.Complete(program, bound).Run();

        Assert.Equal((null, false), (result.Failure, result.IsCutOff));
        Assert.Equal(expected, string.Join(' ', taken));
    }

    [Fact]
    public void Orders_that_no_node_can_tell_apart_are_finished_once()
    {
        var result = Batch.Complete(Small, faults: 1).Run();

        Assert.Null(result.Failure);
        Assert.InRange(result.Reached("JobCompleted"), 2, result.Schedules / 2);
    }

    [Fact]
    public void Another_end_than_the_usual_one_breaks_a_rule() =>
        Assert.Equal("ends-as-usual", Batch.Complete(Small with { Workloads = 2 }, 0).Run().Failure?.Checker);

    [Fact]
    public void A_rule_that_breaks_before_the_first_choice_is_replayed()
    {
        var program = Small with { Begins = Cue.First<Message.RetryAsked>() };
        var found = Batch.Complete(program, faults: 1).Run();

        var saved = SavedSchedule.Read(found.Broken!.Write(), [program], out _);

        Assert.Equal(found.Failure!.Message, saved?.Replay(new())?.Message);
    }

    [Fact]
    public void A_moment_that_never_comes_breaks_a_rule()
    {
        var program = Small with { Begins = Cue.First<Message.RetryAsked>() };

        var failure = Batch.Complete(program, faults: 1).Run().Failure;

        Assert.EndsWith("the first RetryAsked has not come", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_usual_fault_changes_the_view() => Assert.Equal(
        1, Batch.Complete(DuplicateSubmissions.TwiceInViewChange, 0).Run().Reached("ViewChanged"));

    [Fact]
    public void A_bug_that_needs_a_view_change_is_found_and_replayed()
    {
        var bug = ViewChanges.ForgetfulLeader;
        var twice = DuplicateSubmissions.Twice;
        var program = twice with
        {
            Bug = ((ClusterProgram)bug.Program).Bug,
            OnlyJudge = bug.Breaks,
        };

        var found = SuiteRunner.Run([Batch.Complete(program, faults: 1)], jobs: 1);

        Assert.Null(Batch.Complete(program, faults: 0).Run().Failure);
        Assert.Equal(bug.Breaks, found.Failure?.Checker);
        Assert.Equal(found.Failure!.Message, found.Broken!.Replay(new())?.Message);
    }
}
