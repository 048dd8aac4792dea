using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Targets;

namespace Hyperscale.Det.Tests.Shell.Generator.Steps;

/// <summary>How much load a target gets when runs fail, are empty or are cut off. A slow machine only makes
/// less load, so these bounds need no exact times.</summary>
public sealed class PaceTests
{
    private static readonly ScriptedAnswer[] Failures =
        [ScriptedAnswer.Status(500), ScriptedAnswer.Status(200, "wrong"), ScriptedAnswer.None];

    [Fact]
    public async Task Users_of_a_failing_target_begin_no_more_runs_than_their_think_times_allow()
    {
        var rng = new Rng(1);
        await Task.WhenAll(Enumerable.Range(0, 24).Select(async _ =>
        {
            var steps = Enumerable.Range(0, (int)rng.Between(2, 4))
                .Select(_ => (Think: rng.Pick([1, 1, 100, 200]), Repeat: rng.Between(1, 2))).ToList();
            var (failing, failure) = (rng.Below(steps.Count), rng.Pick(Failures));
            using var target = new ScriptedTarget(request =>
                request.Line.Split('/')[1] == $"{failing}" ? failure : ScriptedAnswer.Ok);

            await WholeJobs.RunAsync(Job("1s", steps.Select((step, i) => new
            {
                url = $"${{TARGET}}/{i}/${{run}}",
                think = $"{step.Think}ms",
                repeat = step.Repeat,
                check = new { ok = new { text = "ok" } },
            })), target.Url);

            var runs = target.Requests.DistinctBy(request => request.Line.Split('/')[2]).Count();
            Assert.InRange(runs, 0, 1 + (1000 / steps.Sum(step => step.Think * step.Repeat)));
        }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_target_that_begins_to_fail_at_once_gets_no_more_load_than_before(bool hasSteps)
    {
        using var target = new ScriptedTarget(request => request.Number > 2
            ? ScriptedAnswer.Status(503)
            : ScriptedAnswer.Ok with { Delay = TimeSpan.FromMilliseconds(110) });
        var order = Loads.Order(target.Url, 1500, vus: 1);

        await Loads.RunAsync(
            hasSteps ? order with { Scenario = $$"""{ "steps": [{ "url": "{{target.Url}}" }] }""" } : order);

        Assert.InRange(target.Requests.Count, 1, 15);
    }

    [Theory]
    [InlineData(0, "${run}")]
    [InlineData(2, "${run} % 20 == 0")]
    public async Task A_failed_run_stands_in_for_a_slow_step_that_it_misses(int healthy, string condition)
    {
        using var target = new ScriptedTarget(request => request.Number > healthy
            ? ScriptedAnswer.Status(500)
            : ScriptedAnswer.Ok with { Delay = TimeSpan.FromMilliseconds(160) });
        var step = new { url = "${TARGET}/", @if = condition };

        await WholeJobs.RunAsync(Job("2s", [step, step]), target.Url);

        Assert.InRange(target.Requests.Count, 1, 9);
    }

    [Fact]
    public async Task A_user_whose_steps_are_all_skipped_does_not_spin()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);

        // A user that spins gets there within a fraction of the time.
        await WholeJobs.RunAsync(Job("2s", [new { url = "${TARGET}/", @if = "${run} > 5000" }]), target.Url);

        Assert.Empty(target.Requests);
    }

    [Fact]
    public async Task The_result_counts_the_runs_that_the_end_cut_off()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        object[] steps = [new { url = "${TARGET}/browse", think = "1h" }, new { url = "${TARGET}/pay" }];

        var stats = await WholeJobs.RunAsync(Job("2s", steps, vus: 3), target.Url);

        Assert.Equal(
            ["the load ended in the middle of a run, whose later steps were not sent (3 times)"],
            stats.Notes.Select(note => note.Sentence));
    }

    [Fact]
    public async Task A_run_that_only_thinks_at_the_end_was_not_cut_off()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);

        var stats = await WholeJobs.RunAsync(
            Job("1s", [new { url = "${TARGET}/", think = "1h" }]), target.Url);

        Assert.Empty(stats.Notes);
    }

    private static object Job(string duration, IEnumerable<object> steps, int vus = 1) => new
    {
        name = "job",
        workflows = new[] { new { name = "main", kind = "http", duration, vus, steps } },
    };
}
