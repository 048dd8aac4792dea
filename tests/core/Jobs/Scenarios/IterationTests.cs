using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class IterationTests
{
    [Fact]
    public void Steps_follow_each_other_with_repetitions_and_conditions()
    {
        var run = Begin("""
            { "variables": { "kind": "b" }, "steps": [
              { "name": "first", "url": "http://h/", "repeat": 2 },
              { "name": "never", "url": "http://h/", "if": "${kind} == a" },
              { "name": "last", "url": "http://h/", "if": "${kind}" }] }
            """);

        Assert.Equal(["first", "first", "last"], Names(run));
    }

    [Fact]
    public void A_step_that_fails_ends_the_run()
    {
        var run = Begin("""
            { "steps": [{ "name": "a", "url": "http://h/", "extract": { "id": "$.id" } },
                        { "name": "b", "url": "http://h/${id}" }] }
            """);

        Assert.True(run.MoveNext());
        Assert.Equal("nothing found for id", Take(run, 200, "{}").Error);
        Assert.Equal("a", run.Current.Step.Name);
        Assert.False(run.MoveNext());
    }

    [Fact]
    public void The_same_run_draws_the_same_values_and_others_draw_others()
    {
        const string Scenario = """
            { "seed": 5,
              "variables": {
                "n": { "random": [1, 1000000000] }, "c": { "counter": 10 }, "u": { "uuid": true } },
              "steps": [{ "url": "http://h/${n}/${c}/${u}" }] }
            """;

        var (first, again, other) = (Url(Scenario, 3), Url(Scenario, 3), Url(Scenario, 4));

        Assert.Equal(first, again);
        Assert.Matches(
            "^http://h/[0-9]+/13/[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$",
            first);
        Assert.NotEqual(first.Split('/')[3], other.Split('/')[3]);
    }

    [Fact]
    public void A_new_run_knows_nothing_of_the_last_one()
    {
        var run = Begin("""
            { "steps": [{ "name": "a", "url": "http://h/", "extract": { "id": "$.id" }, "if": "${vu}" },
                        { "name": "b", "url": "http://h/", "if": "${id} == ''" }] }
            """);
        Assert.True(run.MoveNext());
        Assert.Null(Take(run, 200, """{ "id": 1 }""").Error);
        Assert.False(run.MoveNext());

        Assert.True(run.Begin(new IterationNumber(0, 1, 1), (_, _) => []));

        Assert.Equal("", run.Values[^1]);
    }

    [Fact]
    public void What_a_step_extracts_replaces_the_variable_until_the_next_run()
    {
        var run = Begin("""
            { "variables": { "token": "none" }, "steps": [
              { "name": "a", "url": "http://h/${token}", "extract": { "token": "$.t" } },
              { "name": "b", "url": "http://h/${token}" }] }
            """);

        Assert.True(run.MoveNext());
        Assert.Equal("http://h/none", run.Current.Request.Url.Fill(run.Values));
        Assert.Null(Take(run, 200, """{ "t": "new" }""").Error);
        Assert.True(run.MoveNext());
        Assert.Equal("http://h/new", run.Current.Request.Url.Fill(run.Values));
        Assert.True(run.Begin(new IterationNumber(0, 1, 1), (_, _) => []));
        Assert.True(run.MoveNext());
        Assert.Equal("http://h/none", run.Current.Request.Url.Fill(run.Values));
    }

    [Fact]
    public void A_failed_run_owes_the_think_times_of_the_steps_that_it_would_have_sent()
    {
        var run = Begin("""
            { "steps": [
              { "url": "http://h/", "think": "1s", "repeat": 3, "extract": { "state": "$.state" } },
              { "url": "http://h/", "think": ["10s", "30s"] },
              { "url": "http://h/", "think": "1h", "if": "${vu} == 2" },
              { "url": "http://h/", "think": "100s", "if": "${state} == open", "repeat": 1000 }] }
            """);

        Assert.True(run.MoveNext());
        Take(run, 500, "");

        Assert.Equal((Duration.FromSeconds(1), Duration.FromSeconds(122)), (run.Think(), run.MissedThinking));
    }

    [Fact]
    public void A_skipped_extract_is_noted_and_can_be_asked_for()
    {
        var notes = new Notes();
        var run = Begin("""
            { "steps": [{ "name": "a", "url": "http://h/", "extract": { "n": "$.n" }, "if": "${vu} == 2" },
                        { "name": "b", "url": "http://h/${n}" },
                        { "name": "c", "url": "http://h/", "if": "${n} != null and ${n} > 1" }] }
            """, notes: notes);

        Assert.Equal(["b"], Names(run));
        Assert.Equal(
            ["step 'b' used ${n} empty, because that iteration had skipped the step that extracts it"],
            notes);
    }

    [Theory]
    [InlineData("${price} < 100", "needs a number and got another value")]
    [InlineData("${price * 2} == 10", "cannot be computed: '*' needs two numbers")]
    public void An_if_that_is_neither_true_nor_false_fails_the_iteration(string condition, string why)
    {
        var run = Begin($$"""
            { "steps": [{ "name": "look", "url": "http://h/", "extract": { "price": "$.price" } },
                        { "name": "buy", "url": "http://h/", "if": "{{condition}}" },
                        { "name": "leave", "url": "http://h/" }] }
            """);
        Assert.True(run.MoveNext());

        var error = Take(run, 200, """{ "price": "EUR 5" }""").Error;

        Assert.StartsWith($"the 'if' of 'buy' {why}", error, StringComparison.Ordinal);
        Assert.True(run.HasMissedSteps);
        Assert.False(run.MoveNext());
    }

    [Theory]
    [InlineData("", 404, null)]
    [InlineData("", 500, "status 500")]
    [InlineData("\"expect\": [200], ", 404, "status 404")]
    public void A_status_that_a_check_names_is_expected_unless_the_step_says_otherwise(
        string expect, int status, string? error)
    {
        var run = Begin($$"""
            { "steps": [{ "url": "http://h/", {{expect}}"check": { "gone": { "status": 404 } } }] }
            """);

        Assert.True(run.MoveNext());
        Assert.Equal(error, Take(run, status, "").Error);
    }

    [Fact]
    public void A_run_that_fails_before_the_last_repeat_of_its_last_step_has_missed_steps()
    {
        const string Twice = """{ "steps": [{ "url": "http://h/", "repeat": 2 }] }""";
        var (early, late) = (Begin(Twice), Begin(Twice));

        Assert.True(early.MoveNext() && late.MoveNext() && late.MoveNext());
        early.Fail();
        late.Fail();

        Assert.Equal((true, false), (early.HasMissedSteps, late.HasMissedSteps));
    }

    [Fact]
    public void Headers_keep_letters_of_either_encoding()
    {
        var headers = (byte[])[.. "A: é\n"u8, .. "B: "u8, 0xE9, .. "\nSet-Cookie: c=ü; Path=/\n"u8];
        var response = new ResponseView(200, headers, default, Duration.Zero) { Cookies = new() };
        response.Cookies.Take(headers, new CookieSite(false, "h"u8, "/"u8), default);

        Assert.Equal(("é", "é", "ü"), (response.Header("a"), response.Header("b"), response.Cookie("c")));
    }

    [Theory]
    [InlineData(RowPick.InOrder, 0, 1, 2, 0, 1)]
    [InlineData(RowPick.Unique, 0, 1, 2, null, null)]
    public void Rows_are_drawn_as_the_job_says(RowPick pick, params int?[] rows) =>
        Assert.Equal(
            rows.Select(row => (long?)row),
            Enumerable.Range(0, 5).Select(run => RowDraw.RowOf(new DataSpec("d", "f", pick), 1, run, 3)));

    [Theory]
    [InlineData(33, null)]
    [InlineData(34, "the step has more than 32 MiB with its values")]
    public void A_request_has_a_limit(int megabytes, string? fault)
    {
        var body = string.Concat(Enumerable.Repeat("${replace(a,'a',a)}", megabytes));
        var run = Begin($$"""
            { "variables": { "a": "{{new string('a', 1000)}}" },
              "steps": [{ "url": "http://h/", "body": "{{body}}" }] }
            """);

        Assert.True(run.MoveNext());
        Assert.Equal(fault, run.Fault);
    }

    [Theory]
    [InlineData("${round()} == 0", "more than a million steps in a row")]
    [InlineData("${sha256(replace(a,'a',a))} == ${round()}", "more than 128 MiB for one request")]
    public void The_work_for_one_request_has_a_limit(string condition, string fault)
    {
        var run = Begin($$"""
            { "variables": { "a": "{{new string('a', 1000)}}" },
              "steps": [{ "repeat": 100, "steps": [{ "repeat": 100, "steps": [
                { "url": "http://h/a", "repeat": 100, "if": "{{condition}}" },
                { "url": "http://h/b", "repeat": 100, "if": "{{condition}}" }] }] }] }
            """);

        Assert.True(run.MoveNext());
        Assert.EndsWith(fault, run.Fault, StringComparison.Ordinal);
        run.Fail();
        Assert.False(run.MoveNext());
    }

    [Fact]
    public void Constants_that_make_a_request_too_long_are_refused_before_the_load()
    {
        var body = string.Concat(Enumerable.Repeat("${a}", 1200));
        var job = $$"""
            { "name": "j", "variables": { "a": "{{new string('a', 30_000)}}" }, "workflows": [{ "name": "w",
              "kind": "http", "vus": 1, "duration": 1, "steps": [{ "url": "http://h", "body": "{{body}}" }] }]
            }
            """;
        var faults = new List<JobFault>();

        JobSpecReader.Read(Encoding.UTF8.GetBytes(job), null, faults, [], []);

        Assert.Contains("longer than 32 MiB", Assert.Single(faults).Message, StringComparison.Ordinal);
    }

    private static string Url(string scenario, long number)
    {
        var run = Begin(scenario, number);
        return run.Current.Request.Url.Fill(run.Values);
    }

    private static Iteration Begin(string scenario, long number = 0, Notes? notes = null)
    {
        var spec = ScenarioText.Read(Encoding.UTF8.GetBytes(scenario), out var fault);
        Assert.True(spec is not null, fault);
        var run = new Iteration(new ScenarioProgram(spec), new ResponseParts(), () => notes ?? []);
        Assert.True(run.Begin(new IterationNumber(0, 0, number), (_, _) => []));
        return run;
    }

    private static List<string> Names(Iteration run)
    {
        var names = new List<string>();
        while (run.MoveNext())
        {
            names.Add(run.Current.Step.Name);
            Assert.Null(Take(run, 200, "").Error);
        }

        return names;
    }

    private static StepVerdict Take(Iteration run, int status, string body) =>
        run.Take(new ResponseView(status, default, Encoding.UTF8.GetBytes(body), Duration.Zero));

    private sealed class Notes : List<string>, IIterationMeter
    {
        public void Tell(string note) => Add(note);

        public void UntilHeld(int index) { }
    }
}
