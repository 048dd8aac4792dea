using Hyperscale.Det.Jobs;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class FlowTests
{
    private const string List = "{ url: @/list, extract: { ids: $.ids, word: $.word } }, ";

    private readonly VirtualTarget _target = new(request =>
        ScriptedResponse.Status(
            PathOf(request) == "bad" ? 500 : 200, """{"ids":[1,"bad",3],"word":"w"}""") with
        {
            Delay = TimeSpan.FromMilliseconds(100),
        });

    [Theory]
    [InlineData("{ forEach: '${ids}', url: '@/i${item}', if: '${item} != 1' }", "ibad i3", "")]
    [InlineData("{ forEach: '${ids}', url: '@/${item}', always: true }", "1 bad 3", "status 500 1")]
    [InlineData(
        "{ until: '${word * 2} > 3', maxRounds: 1, url: @/a }", "a",
        "until did not hold after round 1: '*' needs two numbers 1")]
    [InlineData(
        "{ until: '${ids[7]} != x', maxRounds: 1, url: @/a }", "a",
        "until did not hold after round 1: the part '7' is missing 1")]
    [InlineData("{ url: @/bad }, { url: '@/x${slice(word, 1)}', always: true }", "bad", "status 500 1")]
    [InlineData("{ forEach: [], url: @/a }, { url: @/b }", "b", "")]
    [InlineData("{ forEach: '${word}', url: @/a }, { url: @/b }", "", "forEach got no list 1")]
    [InlineData(
        "{ forEach: '${ids}', maxRounds: 2, url: @/a }", "",
        "forEach got more than 2 items; raise maxRounds 1")]
    [InlineData("{ until: '${word} == w', url: @/a }, { url: @/b }", "a b", "")]
    [InlineData(
        "{ until: '${word} == x', maxRounds: 2, steps: [{ url: @/a }, { forEach: [], url: @/b }] }",
        "a a", "until did not hold after round 2 1")]
    [InlineData(
        "{ forEach: [a, b], as: x, steps: [{ forEach: [1, 2], url: '@/${x}${item}' }] }", "a1 a2 b1 b2", "")]
    [InlineData(
        "{ forEach: '${ids}', steps: [{ url: '@/${item}' }, { url: @/undo, always: true }] }, { url: @/b }",
        "1 undo bad undo", "status 500 1")]
    [InlineData(
        "{ url: @/bad }, { forEach: '${ids}', url: '@/x${item}', always: true }", "bad x1 xbad x3",
        "status 500 1")]
    [InlineData(
        "{ url: @/bad, extract: { a: $.none, b: $.word } }, { url: '@/a${a}', always: true }, "
            + "{ url: '@/${b}', always: true }",
        "bad w", "status 500 1")]
    [InlineData("{ url: @/a, check: { c: { text: none, soft: true } } }, { url: @/b }", "a b", "")]
    public void A_run_goes_through_its_loops_and_cleans_up(string steps, string paths, string errors)
    {
        var stats = new YamlJob(List + steps, "variables: { n: '' }").RunOn(_target);

        Assert.Equal(paths, string.Join(' ', _target.Requests.Skip(1).Select(PathOf)));
        Assert.Equal((errors, errors == "" ? 0 : 1), (Loads.Errors(stats), stats.Errors));
    }

    [Theory]
    [InlineData(
        "{ until: '${n} == x', if: '${n} != w', url: @/a, extract: { n: $.word } }, { url: @/b }", "a",
        "until did not hold, and 'if' left out the steps of the next round 1")]
    [InlineData("{ until: '${word} == x', if: '${word} != w', url: @/a }, { url: @/b }", "b", "")]
    [InlineData(
        "{ name: b, url: '@/${ids[7]}' }, { url: @/c, always: true }", "c",
        "cannot send 'b': the part '7' is missing 1")]
    [InlineData(
        "{ url: @/a, check: { c: { text: '${ids[7]}', not: true } } }, { url: @/b }", "a",
        "check failed: c: the part '7' is missing 1")]
    [InlineData("{ url: @/a, check: { c: { text: '${ids[7]}', soft: true } } }, { url: @/b }", "a b", "")]
    [InlineData(
        "{ forEach: [0, 7], steps: [{ url: @/a, extract: { id: '$.ids[${item}]' } }, "
            + "{ url: '@/x${id}', always: true }] }, { url: '@/y${id}', always: true }",
        "a x1 a y1", "nothing found for id 1")]
    [InlineData(
        "{ url: @/bad, extract: { a: $.none } }, { url: @/b, always: true, check: { c: { text: '${a}' } } }",
        "bad b", "status 500 1")]
    public void A_value_that_is_missing_or_stale_fails_the_run(string steps, string paths, string errors) =>
        A_run_goes_through_its_loops_and_cleans_up(steps, paths, errors);

    [Fact]
    public void The_steps_of_the_outer_polling_count_how_often_it_held()
    {
        var stats = new YamlJob(
            "{ url: @/a }, { until: '${run} != 2', maxRounds: 1, steps: [{ until: '${vu}', url: @/b }] }",
            Load: "vus: 1, iterations: 3").RunOn(_target);

        Assert.Equal([null, 2], stats.Steps.Select(step => step.Held));
    }

    [Fact]
    public void A_run_that_hangs_until_the_end_counts_with_its_time_so_far()
    {
        var stats = new YamlJob("{ until: '${run} == 1', url: @/a }", Load: "vus: 1, duration: 2s")
            .RunOn(_target);

        Assert.Equal(1, stats.Traffic!.Of(Phase.Run).Count);
        Assert.InRange(Assert.Single(stats.Waits).Open.Max.Milliseconds, 1800, 2100);
    }

    [Fact]
    public void A_run_that_thinks_until_the_end_counts_with_its_time_so_far()
    {
        var stats = new YamlJob(
            "{ url: @/a, think: 5s, if: '${vu} == 1' }, { url: @/b, think: 1s }",
            Load: "vus: 2, duration: 2s").RunOn(_target);

        Assert.InRange(Assert.Single(stats.Waits).Open.Max.Milliseconds, 1990, 2020);
    }

    [Theory]
    [InlineData("@/i/${item.id}", true)]
    [InlineData("@/${item.id}/i", true)]
    [InlineData("@/i${item.id}?a=/${item.id}", false)]
    public void An_empty_segment_of_a_path_is_noted(string url, bool isNoted)
    {
        var stats = new YamlJob($$"""{ name: a, forEach: [{ id: null }], url: '{{url}}', think: 0 }""")
            .RunOn(_target);

        Assert.Equal(
            isNoted ? ["step 'a' had an empty value in its URL's path (once)"] : [],
            stats.Notes.Select(note => note.Sentence));
    }

    [Theory]
    [InlineData("{ url: '@/?a=${urlEncode(vu)}' }", "encodes a value twice")]
    [InlineData("""{ url: @/, body: '<?xml version="1.0" encoding="latin1"?><a>é</a>' }""", "encoding")]
    public void A_request_that_a_target_would_misread_is_noted(string steps, string note)
    {
        var notes = new List<JobNote>();
        new YamlJob(steps).Read([], notes);

        Assert.Contains(note, Assert.Single(notes).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{ forEach: ids, url: @/ }", "use one placeholder such as ${ids}")]
    [InlineData("{ forEach: [1], url: @/ }, { url: '@/${item}' }", "has no value here")]
    [InlineData("{ forEach: [1], as: word, url: @/ }", "give it a free name")]
    [InlineData("{ forEach: [1], think: 1, steps: [{ url: @/ }] }", "belongs to a single step")]
    [InlineData("{ maxRounds: 3, url: @/ }", "needs forEach or until")]
    [InlineData("{ url: @/, extract: { a: { regex: '${word}' } } }", "only constant variables")]
    [InlineData("{ url: @/, extract: { a: { xpath: 'ends-with(a, b)' } } }", "use an XPath")]
    [InlineData("{ url: @/, bodyTemplate: a.xml }", "for the API, use body")]
    public void A_step_that_cannot_be_meant_is_refused(string steps, string fault) =>
        Assert.Contains(fault, new YamlJob(List + steps).Fault(), StringComparison.Ordinal);

    [Fact]
    public void A_run_is_timed_without_its_last_pause_and_begins_at_its_pace()
    {
        var stats = new YamlJob(
            "{ url: @/a, think: 1s }, { url: @/b, think: 1s }", Load: "vus: 1, pace: 3s, duration: 9500ms")
            .RunOn(_target);

        var runs = stats.Traffic!.Of(Phase.Run);
        Assert.Equal((7, 3), (stats.Requests, runs.Count));
        Assert.InRange(runs.Max.Milliseconds, 1195, 1220);
    }

    [Fact]
    public void Steps_send_a_shared_token_once_it_is_extracted()
    {
        new YamlJob(List + "{ url: @/ }", "", "vus: 1, iterations: 1, http: { auth: { bearer: '${word}' } }")
            .RunOn(_target);

        Assert.Equal(
            [false, true],
            _target.Requests.Select(one => one.Text.Contains("Bearer", StringComparison.Ordinal)));
    }

    private static string PathOf(ScriptedRequest request) => request.Line.Split(' ')[1][1..];
}
