using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class UnusedStepsTests
{
    private const string File = """
        { "name": "j", "workflows": [{ "name": "w", "kind": "http", "duration": "9s", "vus": 1, "steps": [
          { "name": "login", "url": "http://h/" },
          { "name": "admin", "url": "http://h/", "if": "${vu} == 7" },
          { "name": "cart", "url": "http://h/" },
          { "name": "pay", "url": "http://h/" } ] } ] }
        """;

    private static readonly string[] Names = ["login", "admin", "cart", "pay"];

    [Fact]
    public void Steps_behind_one_that_always_failed_have_one_note() => Assert.Equal(
        ["workflow 'w': steps 'admin', 'cart', 'pay' never ran, because step 'login' always failed"],
        NotesOf(File, Stats((5, 5), (0, 0), (0, 0), (0, 0))));

    [Fact]
    public void Without_errors_and_conditions_only_the_time_can_have_kept_a_step_from_running() =>
        Assert.Equal(
            ["workflow 'w': step 'pay' never ran, because the duration was too short"],
            NotesOf(File, Stats((5, 0), (1, 0), (5, 0), (0, 0))));

    [Fact]
    public void Causes_that_are_only_possible_are_called_so() => Assert.Equal(
        [
            "workflow 'w': step 'pay' never ran. Possible causes: an earlier step failed; "
            + "the duration was too short",
        ],
        NotesOf(File, Stats((5, 0), (1, 1), (4, 0), (0, 0))));

    [Fact]
    public void A_step_that_runs_went_past_was_skipped_by_its_condition() => Assert.Equal(
        ["workflow 'w': step 'admin' never ran, because its 'if' never held"],
        NotesOf(File, Stats((5, 1), (0, 0), (4, 0), (4, 0))));

    [Fact]
    public void Dropped_runs_in_one_datacenter_make_a_condition_only_a_possible_cause()
    {
        var stats = Stats((5, 0), (0, 0), (5, 0), (5, 0));

        Assert.Contains(
            NotesOf(File, stats, stats with { Dropped = 1 }),
            note => note.Contains("'admin' never ran. Possible causes", StringComparison.Ordinal));
    }

    [Fact]
    public void A_step_may_have_run_in_the_warm_up() => Assert.Contains(
        "step 'admin' never ran after the warm-up",
        Assert.Single(NotesOf(
            TestJob.With(File, "$.workflows[0].warmUp", "'2s'"), Stats((5, 0), (0, 0), (5, 0), (5, 0)))));

    [Fact]
    public void A_step_that_ran_in_one_datacenter_has_no_note() => Assert.Empty(
        NotesOf(File, Stats((5, 5), (0, 0), (0, 0), (0, 0)), Stats((5, 0), (1, 0), (5, 0), (5, 0))));

    [Fact]
    public void Nothing_is_said_of_steps_that_a_large_result_has_lost() => Assert.Empty(NotesOf(
        File, Stats((5, 5), (0, 0), (0, 0), (0, 0)), Stats((5, 0), (1, 0), (5, 0), (5, 0)).WithoutParts()));

    private static IReadOnlyList<string> NotesOf(string file, params AttemptStats[] datacenters) =>
        EndedJob.NotesOf(TestJob.ReadValid(file), datacenters);

    private static AttemptStats Stats(params (long Requests, long Errors)[] steps) => AttemptStats.None with
    {
        Requests = steps.Sum(step => step.Requests),
        Errors = steps.Sum(step => step.Errors),
        Steps =
        [
            .. steps.Zip(Names, (step, name) => new StepStats(
                name, step.Requests, step.Errors, 0, LatencyHistogram.Empty, LatencyHistogram.Empty)),
        ],
    };
}
