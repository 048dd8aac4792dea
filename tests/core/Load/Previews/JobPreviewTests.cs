using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Previews;

namespace Hyperscale.Det.Tests.Core.Load.Previews;

public sealed class JobPreviewTests
{
    private const string Plain = """ "http": { "url": "${TARGET}/" } """;
    private const string Three = """ "datacenters": { "count": 3 }, """;

    [Fact]
    public void Users_send_as_fast_as_latency_and_think_time_allow_in_every_datacenter()
    {
        var workflow = Preview(
            """
            "vus": 2, "duration": "4s",
            "steps": [{ "name": "a", "url": "${TARGET}/", "think": "800ms" },
                { "name": "b", "url": "${TARGET}/" }]
            """,
            Three);

        Assert.Equal((true, 6, 48), (workflow.IsExact, workflow.Users, workflow.Requests));
        Assert.All(workflow.Intervals, second => Assert.Equal([6, 6], second.Requests));
        Assert.Empty(workflow.Notes);
    }

    [Fact]
    public void An_extracted_value_is_not_called_empty() => Assert.Empty(Preview(
        """
        "vus": 1, "iterations": 2,
        "steps": [{ "url": "${TARGET}/", "extract": { "id": "$.id" } }, { "url": "${TARGET}/${id}" }]
        """).Notes);

    [Fact]
    public void A_rate_needs_more_users_than_maxVus_allows()
    {
        var workflow = Preview($""" "rate": 100, "maxVus": 5, "duration": "2s", {Plain} """);

        Assert.Equal((100, 10), (workflow.Requests, workflow.Users));
        Assert.Equal(["100 iterations are dropped, because no user is free; raise maxVus"], workflow.Notes);
    }

    [Theory]
    [InlineData(""" "rate": 10, "steps": [{ "url": "${TARGET}/${a.id}" }] """, 25, 150)]
    [InlineData(""" "vus": 2, "iterations": 7, "steps": [{ "url": "${TARGET}/${a.id}" }] """, 21, 21)]
    [InlineData(
        """ "vus": 10, "setup": [{ "url": "${TARGET}/${a.id}" }], "steps": [{ "url": "${TARGET}/" }] """,
        1250, 30)]
    public void The_rows_that_a_load_needs_are_told_also_if_the_file_has_fewer(
        string load, int sent, int needed)
    {
        var workflow = Preview($""" "duration": "5s", {load} """, Three);

        Assert.Equal(
            (sent, 25, needed), (workflow.Requests, workflow.Rows.Single().Rows, workflow.Rows[0].Needed));
    }

    [Theory]
    [InlineData(""" "if": "${vu} == 9" """, "1s", "step 'b' would never run, because its 'if' never holds")]
    [InlineData(""" "repeat": 1 """, "9s",
        "step 'b' would never run, because the load ends before a user comes to it")]
    [InlineData(
        """ "if": "${id} == 9" """, "1s",
        "the 'if' of step 'b' depends on the target; it is assumed to hold")]
    public void A_step_that_may_never_run_is_named(string field, string think, string note)
    {
        var workflow = Preview($$"""
            "vus": 2, "duration": "5s", "steps": [
              { "url": "${TARGET}/", "think": "{{think}}", "extract": { "id": "$.id" } },
              { "name": "b", "url": "${TARGET}/${id}", {{field}} }]
            """);

        Assert.Contains(note, workflow.Notes);
    }

    [Theory]
    [InlineData(""" "stages": [{ "duration": "20s", "rate": 1000 }, { "duration": "10s", "rate": 500 }] """)]
    [InlineData(""" "stages": [{ "duration": "20s", "vus": 400 }, { "duration": "10s", "vus": 400 }] """)]
    [InlineData(""" "vus": 400, "iterations": 20000, "duration": "1m" """)]
    public void A_sample_gives_the_numbers_of_the_whole_load_within_five_percent(string load)
    {
        var fields = load + """, "steps": [{ "url": "${TARGET}/${a.id}", "think": "100ms" }]""";

        var (whole, sample) =
            (Preview(fields, Three, rows: 60_000), Preview(fields, Three, 60_000, 20_000));

        Assert.Equal((true, false, true), (whole.IsExact, sample.IsExact, sample.IsWhole));
        Assert.InRange(sample.Requests, 0.95 * whole.Requests, 1.05 * whole.Requests);
        Assert.InRange(sample.Users, 0.95 * whole.Users, 1.05 * whole.Users);
        Assert.InRange(sample.Rows[0].Needed, 0.95 * whole.Rows[0].Needed, 1.05 * whole.Rows[0].Needed);
    }

    [Fact]
    public void A_sample_keeps_a_stage_of_few_users()
    {
        var workflow = Preview(
            """
            "stages": [{ "duration": 0, "vus": 5 }, { "duration": "1m", "vus": 5 },
                       { "duration": 0, "vus": 2000 }, { "duration": "1m", "vus": 2000 }],
            "steps": [{ "url": "${TARGET}/", "think": "900ms" }]
            """,
            ticksMax: 30_000);

        Assert.Equal((false, true), (workflow.IsExact, workflow.IsWhole));
        Assert.Equal((75, 5), (workflow.Intervals[0].Requests[0], workflow.Intervals[0].Users));
        Assert.Equal((30_000, 2000), (workflow.Intervals[^1].Requests[0], workflow.Intervals[^1].Users));
    }

    [Fact]
    public void A_rate_can_need_more_users_than_any_job_may_have() => Assert.InRange(
        Preview(
            """ "rate": 50000, "duration": "1m", "steps": [{ "url": "${TARGET}/", "think": "2900ms" }] """)
            .Users,
        149_000, 151_000);

    [Fact]
    public void Drops_of_the_warm_up_count_as_its_requests_do() => Assert.Contains(
        "160 iterations are dropped, because no user is free; raise maxVus",
        Preview($""" "rate": 100, "maxVus": 2, "duration": "2s", "warmUp": "1s", {Plain} """).Notes);

    [Fact]
    public void A_message_that_awaits_nothing_takes_no_time()
    {
        var workflow = Preview("""
            "vus": 1, "iterations": 1, "steps": [
              { "webSocket": { "url": "${TARGET}/", "send": "a", "await": true } },
              { "webSocket": { "send": "b" }, "repeat": 20, "check": { "a": { "latency": "1s" } } },
              { "webSocket": { "send": "c" }, "repeat": 20 }]
            """);

        // The check needs a message.
        Assert.Equal((41, 2200), (workflow.Requests, workflow.Length.Milliseconds));
    }

    [Fact]
    public void A_check_that_the_latency_would_fail_is_named() => Assert.Equal(
        ["step 'a' would fail a latency check and end the iteration; it is assumed to pass"],
        Preview("""
            "vus": 1, "iterations": 1,
            "steps": [{ "name": "a", "url": "${TARGET}/", "check": { "quick": { "latency": "99ms" } } }]
            """).Notes);

    [Fact]
    public void A_load_that_is_too_long_for_a_sample_is_shown_in_part_and_says_so()
    {
        var workflow = Preview($""" "vus": 1, "duration": "1h", {Plain} """, ticksMax: 1001);

        Assert.Equal((false, Duration.FromMinutes(60)), (workflow.IsWhole, workflow.Length));
        Assert.StartsWith("this is only the first 1m40s of 1h", workflow.Notes[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_workflow_starts_when_before_and_those_that_it_waits_for_have_ended()
    {
        var job = ScriptedHost.Read(
            $$"""
            "vus": 1, "iterations": 10, {{Plain}} },
            { "name": "next", "kind": "http", "dependsOn": ["w"], "pause": "1s", "vus": 1, "duration": "2s",
                {{Plain}}
            """,
            """ "before": [{ "url": "${TARGET}/" }], "after": [{ "url": "${TARGET}/" }], """);

        var preview = JobPreview.Of(job, new PreviewSetting(Duration.FromMilliseconds(100), _ => []));

        Assert.Equal([0, 100, 2100, 4100], preview.Workflows.Select(workflow => workflow.Start.Milliseconds));
        Assert.Equal((32, 4200), (preview.Requests, preview.Length.Milliseconds));
    }

    [Fact]
    public void A_part_of_a_total_has_only_its_own_users_for_its_iterations()
    {
        // The second part has 42 iterations and 2 users, and the third one 28 and 1.
        var preview = Preview(
            $$""" "vus": 7, "pace": "1s", "iterations": 140, "duration": "25s", {{Plain}} """,
            """ "datacenters": { "shares": { "a": 50, "b": 30, "c": 20 } }, """);

        Assert.Equal((70 + 42 + 25, 7), (preview.Requests, preview.Users));
    }

    private static WorkflowPreview Preview(
        string workflow, string job = "", int rows = 25, int ticksMax = 1_000_000)
    {
        var table = ScriptedHost.Rows(rows);
        var setting = new PreviewSetting(Duration.FromMilliseconds(100), _ => table) { TicksMax = ticksMax };
        return JobPreview.Of(ScriptedHost.Read(workflow, job), setting).Workflows.Single();
    }
}
