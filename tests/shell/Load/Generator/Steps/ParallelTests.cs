using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class ParallelTests
{
    // A path is the delay in milliseconds, or a status from 400 on.
    private readonly VirtualTarget _target = new(request =>
    {
        _ = int.TryParse(PathOf(request), out var number);
        var response = ScriptedResponse.Status(number >= 400 ? number : 200, $$"""{"v":"{{number}}"}""");
        return response with { Delay = TimeSpan.FromMilliseconds(number >= 400 ? 0 : number) };
    });

    [Fact]
    public void Thirteen_requests_take_three_turns_on_six_connections()
    {
        var stats =
            new YamlJob("{ name: g, steps: [{ url: @/100, repeat: 13, parallel: true }] }").RunOn(_target);

        Assert.Equal((13, 6), (stats.Requests, _target.Connections));
        Assert.InRange(stats.Latency.Max.Milliseconds, 100, 106);
        Assert.InRange(Assert.Single(stats.Groups).Latency.Max.Milliseconds, 300, 312);
    }

    [Fact]
    public async Task A_user_leaves_the_oldest_of_nine_servers()
    {
        var targets =
            Enumerable.Range(0, 9).Select(_ => new ScriptedTarget(_ => ScriptedResponse.Ok)).ToList();
        var urls = string.Join(',', targets.Concat([targets[1], targets[0]]).Select(one => $"\"{one.Url}\""));

        await OneIteration.OfAsync($$"""
            { "steps": [{ "forEach": [{{urls}}],
              "steps": [{ "url": "${item}", "repeat": 2, "parallel": true }] }] }
            """);

        Assert.Equal([4, 2, 2, 2, 2, 2, 2, 2, 2], targets.Select(target => target.Connections));
        targets.ForEach(target => target.Dispose());
    }

    [Fact]
    public void The_last_item_gives_the_value_although_it_is_answered_first()
    {
        new YamlJob(
            "{ forEach: [300, 20], parallel: true, url: '@/${item}', extract: { v: $.v } }, "
            + "{ url: '@/a${v}' }")
            .RunOn(_target);

        Assert.Equal("a20", PathOf(_target.Requests[^1]));
    }

    [Fact]
    public void A_failure_stops_no_other_request_and_then_ends_the_iteration()
    {
        var stats = new YamlJob("""
            { forEach: [500, 1, 2, 3, 4, 5, 6, 7], parallel: true, url: '@/${item}' }, { url: @/a },
            { url: @/b, always: true }
            """).RunOn(_target);

        Assert.Equal("500 1 2 3 4 5 6 7 b", string.Join(' ', _target.Requests.Select(PathOf)));
        Assert.Equal((1, 1), (stats.Errors, stats.Iterations!.Failed));
    }

    [Fact]
    public void A_list_that_is_too_long_fails_the_iteration()
    {
        var stats = new YamlJob("{ forEach: [1, 2], parallel: true, steps: [{ url: @/0, repeat: 600 }] }")
            .RunOn(_target);

        Assert.Equal((1000, 1, 1), (stats.Requests, stats.Dropped, stats.Iterations!.Failed));
        Assert.EndsWith(
            "more than 1000 requests", Assert.Single(stats.ErrorKinds).Kind, StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_has_its_rounds_and_no_think_time()
    {
        var stats = new YamlJob("""
            { name: all, steps: [{ name: inner, repeat: 2, steps: [{ url: @/100, think: 1s }] },
              { url: @/50 }] },
            { name: never, if: '${vu} == 2', steps: [{ url: @/1 }] },
            { name: fails, steps: [{ url: @/30 }, { url: @/500 }, { url: @/90, always: true }] }
            """).RunOn(_target);

        Assert.Equal(
            [("all", 1, 0, 25), ("inner", 1, 0, 20), ("never", 0, 0, 0), ("fails", 1, 1, 3)],
            stats.Groups.Select(
                one => (one.Name, one.Requests, one.Errors, one.Latency.Max.Milliseconds / 10)));
        Assert.Equal(6, stats.Requests);
    }

    [Fact]
    public void After_a_failure_only_a_group_that_cleans_up_is_timed()
    {
        var stats = new YamlJob("""
            { url: @/500 },
            { name: part, steps: [{ url: @/1 }, { url: @/2, always: true }] },
            { name: clean, steps: [{ url: @/30, always: true }, { url: @/40, always: true }] },
            { name: fails, steps: [{ name: x, url: @/500, always: true }, { url: @/90, always: true }] }
            """).RunOn(_target);

        Assert.Equal(
            [("part", 0, 0), ("clean", 1, 0), ("fails", 1, 1)],
            stats.Groups.Select(one => (one.Name, one.Requests, one.Errors)));
        Assert.Equal(7, stats.Groups[1].Latency.Max.Milliseconds / 10);
    }

    [Fact]
    public void A_threshold_sees_a_group_that_the_end_has_cut_off()
    {
        var stats =
            new YamlJob("{ name: g, steps: [{ url: @/300, repeat: 9 }] }", Load: "vus: 1, duration: 1s")
            .RunOn(_target);

        Assert.Equal(0, Assert.Single(stats.Groups).Requests);
        Assert.True(stats.Waits.Single(one => one.Step == "g").Open.Max > Duration.FromSeconds(1));
    }

    [Theory]
    [InlineData("{ url: @/a, parallel: true }", "needs steps, forEach or repeat")]
    [InlineData("{ parallel: true, steps: [{ url: @/a, until: '${vu}' }] }", "does not go with parallel")]
    [InlineData("{ parallel: true, steps: [{ url: @/a, stream: true }] }", "does not go with parallel")]
    [InlineData("{ parallel: true, steps: [{ url: @/a, assets: true }] }", "load no assets")]
    [InlineData(
        "{ parallel: true, steps: [{ url: @/a, think: 1s }, { url: @/b }] }", "move it to the last step")]
    [InlineData("{ parallel: true, repeat: 600, steps: [{ url: @/a }, { url: @/b }] }", "more than 1000")]
    [InlineData("{ parallel: true, steps: [{ name: g, steps: [{ url: @/a }] }] }", "name the parallel group")]
    [InlineData(
        "{ parallel: true, steps: [{ url: @/a, extract: { v: $.v } }, { url: '@/${v}' }] }",
        "before step 'GET /a' has extracted ${v}")]
    [InlineData("{ url: @/a }, { click: null }", "put a selector that begins with # in quotes")]
    [InlineData("{ url: @/a, assets: cdn.example }", "or a list of other hosts")]
    [InlineData("{ name: a, steps: [{ name: a, url: @/a }] }", "the name of an earlier step")]
    [InlineData("{ steps: [{ url: @/a }] }, { url: @/b }", "needs name, parallel, if")]
    public void What_cannot_be_sent_at_once_is_refused(string steps, string message) =>
        Assert.Contains(message, new YamlJob(steps).Fault(), StringComparison.Ordinal);

    [Theory]
    [InlineData("waiting.p95Ms < 5")]
    [InlineData("checkRate > 0.1")]
    public void A_threshold_needs_a_number_that_a_group_has(string condition) => Assert.Contains(
        "is about a group",
        new YamlJob("{ name: g, steps: [{ url: @/a }] }",
            $"thresholds: [{{ step: g, condition: {condition} }}]").Fault(),
        StringComparison.Ordinal);

    private static string PathOf(ScriptedRequest request) => request.Line.Split(' ')[1][1..];
}
