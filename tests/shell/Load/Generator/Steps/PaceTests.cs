using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>How much load a target gets when runs fail, are empty or are cut off.</summary>
public sealed class PaceTests
{
    private static readonly ScriptedResponse[] Failures =
        [ScriptedResponse.Status(500), ScriptedResponse.Status(200, "wrong"), ScriptedResponse.None];

    [Fact]
    public void Users_of_a_failing_target_begin_no_more_runs_than_their_think_times_allow()
    {
        var rng = new Rng(1);
        for (var trial = 0; trial < 24; trial++)
        {
            var steps = Enumerable.Range(0, (int)rng.Between(2, 4))
                .Select(_ => (Think: rng.Pick([1, 1, 100, 200]), Repeat: rng.Between(1, 2))).ToList();
            var (failing, failure) = (rng.Below(steps.Count), rng.Pick(Failures));
            var target = new VirtualTarget(request =>
                request.Line.Split('/')[1] == $"{failing}" ? failure : ScriptedResponse.Ok);

            target.RunJob(Job("1s", steps.Select((step, i) => new
            {
                url = $"${{TARGET}}/{i}/${{run}}",
                think = $"{step.Think}ms",
                repeat = step.Repeat,
                check = new { ok = new { text = "ok" } },
            })));

            var runs = target.Requests.DistinctBy(request => request.Line.Split('/')[2]).Count();
            Assert.InRange(runs, 1, 1 + (1000 / steps.Sum(step => step.Think * step.Repeat)));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_target_that_begins_to_fail_at_once_gets_no_more_load_than_before(bool hasSteps)
    {
        var target = new VirtualTarget(request => request.Number > 2
            ? ScriptedResponse.Status(503)
            : ScriptedResponse.Ok with { Delay = TimeSpan.FromMilliseconds(110) });
        var config = Loads.Config(target.Url, 1500, vus: 1);

        target.Run(
            hasSteps
                ? config with { Scenario = $$"""{ "steps": [{ "url": "{{target.Url}}" }] }""" }
                : config);

        Assert.Equal(14, target.Requests.Count);
    }

    [Theory]
    [InlineData(0, "${run}", 2)]
    [InlineData(2, "${run} % 20 == 0", 8)]
    public void A_failed_run_stands_in_for_a_slow_step_that_it_misses(int healthy, string condition, int sent)
    {
        var target = new VirtualTarget(request => request.Number > healthy
            ? ScriptedResponse.Status(500)
            : ScriptedResponse.Ok with { Delay = TimeSpan.FromMilliseconds(160) });
        var step = new { url = "${TARGET}/", @if = condition };

        target.RunJob(Job("2s", [step, step]));

        Assert.Equal(sent, target.Requests.Count);
    }

    [Fact]
    public void A_user_whose_steps_are_all_skipped_does_not_spin()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        // A user that spins gets there within a fraction of the time.
        target.RunJob(Job("2s", [new { url = "${TARGET}/", @if = "${run} > 5000" }]));

        Assert.Empty(target.Requests);
    }

    [Fact]
    public void The_result_counts_the_runs_that_the_end_cut_off()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);
        object[] steps = [new { url = "${TARGET}/browse", think = "1h" }, new { url = "${TARGET}/pay" }];

        var stats = target.RunJob(Job("2s", steps, vus: 3));

        Assert.Equal(
            ["the load ended in the middle of an iteration, whose later steps were not sent (3 times)"],
            stats.Notes.Select(note => note.Sentence));
    }

    [Fact]
    public void A_run_that_only_thinks_at_the_end_was_not_cut_off()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        var stats = target.RunJob(
            Job("1s", [new { url = "${TARGET}/", think = "1h" }]));

        Assert.Empty(stats.Notes);
    }

    private static object Job(string duration, IEnumerable<object> steps, int vus = 1) => new
    {
        name = "job",
        workflows = new[] { new { name = "main", kind = "http", duration, vus, steps } },
    };
}
