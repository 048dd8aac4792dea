using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class BranchTests
{
    private const string Id = "variables: { id: { uuid: true, perRound: true }, sizes: [s, m], none: x }";

    // A path of three digits is the status.
    private readonly VirtualTarget _target = new(request => ScriptedResponse.Status(
        PathOf(request) is { Length: 3 } path && int.TryParse(path, out var status) ? status : 200,
        $$"""{"path":"{{PathOf(request)}}","wait":2}"""));

    [Theory]
    [InlineData("{ url: @/201, extract: { s: { status: true } } }, { url: '@/s${s + 1}' }", "201 s202")]
    [InlineData("{ url: @/202 }, { if: '${status()} == 200', url: @/a }, { url: @/b }", "202 b")]
    [InlineData("{ url: '@/${203 - round()}', until: '${status()} == 200' }", "202 201 200")]
    [InlineData("{ url: @/500 }, { url: '@/s${status()}', always: true }", "500 s500")]
    [InlineData("{ url: @/a, extract: { status: $.path } }, { url: '@/${status}${status()}' }", "a a200")]
    [InlineData("{ if: '${status()} == 0', steps: [{ url: @/a }, { url: @/b }] }", "a b")]
    [InlineData("{ if: '${vu} == 2', steps: [{ url: @/a }, { url: @/b }] }, { url: @/c }", "c")]
    [InlineData("{ repeat: 2, steps: [{ url: '@/a${round()}' }, { url: @/b }] }", "a1 b a2 b")]
    [InlineData("{ repeat: 4, if: '${round()} != 3', steps: [{ url: '@/${round()}' }] }", "1 2 4")]
    [InlineData("{ repeat: 4, if: '${round()} % 2 == 0', url: '@/${round()}' }", "2 4")]
    [InlineData("{ repeat: 2, steps: [{ if: '${vu}', steps: [{ url: '@/${round()}' }] }] }", "1 2")]
    [InlineData("{ forEach: '${sizes}', if: '${item} == m', steps: [{ url: '@/${round()}' }] }", "2")]
    [InlineData("{ repeat: 2, steps: [{ url: @/500 }, { url: @/a }, { url: @/b, always: true }] }", "500 b")]
    [InlineData(
        "{ forEach: '${sizes}', steps: [{ if: '${item} == s', url: @/a, extract: { x: $.path } }, "
        + "{ url: '@/b${x}' }] }, { url: '@/c${x}' }", "a ba b ca")]
    [InlineData(
        "{ repeat: 2, steps: [{ if: '${round()} == 1', url: @/a, extract: { none: $.path } }, "
        + "{ url: '@/b${none}' }] }", "a ba ba")]
    public void A_flow_takes_its_way(string steps, string paths)
    {
        new YamlJob(steps, Id).RunOn(_target);

        Assert.Equal(paths, string.Join(' ', _target.Requests.Select(PathOf)));
    }

    [Theory]
    [InlineData("{ repeat: 3, url: '@/${id}' }", "0 1 2")]
    [InlineData("{ repeat: 2, steps: [{ url: '@/${id}' }, { url: '@/${id}', repeat: 2 }] }", "0 0 0 3 3 3")]
    [InlineData("{ repeat: 2, steps: [{ url: '@/${id}', repeat: 2 }, { url: '@/${id}' }] }", "0 1 1 3 4 4")]
    public void A_uuid_is_new_in_each_round_of_the_loop_that_uses_it_first(string steps, string firstUses)
    {
        new YamlJob(steps, Id).RunOn(_target);

        var ids = _target.Requests.Select(PathOf).ToList();
        Assert.Equal(firstUses, string.Join(' ', ids.Select(id => ids.IndexOf(id))));
    }

    [Theory]
    [InlineData("'${wait}'", 5, "")]
    [InlineData("'${wait * 500}ms'", 10, "")]
    [InlineData("'${wait} days later'", null, "think: its value is not seconds, a duration or an HTTP date")]
    public void A_value_gives_the_think_time(string think, int? requests, string error)
    {
        var stats = new YamlJob(
            $"{{ url: @/a, extract: {{ wait: $.wait }}, think: {think} }}",
            Load: requests is null ? "vus: 1, iterations: 1" : "vus: 1, duration: 10s").RunOn(_target);

        Assert.Equal(requests ?? 1, stats.Requests);
        Assert.Equal(error, string.Concat(stats.ErrorKinds.Select(one => one.Kind)));
    }

    [Theory]
    [InlineData("$.wait", 10_000)]
    [InlineData("$.none", 0)]
    public void Only_a_pause_that_the_target_has_asked_for_is_its_fault(string path, int away)
    {
        var stats = new YamlJob(
            $$"""{ url: @/a, extract: { wait: { json: {{path}}, default: 2 } }, think: '${wait}h' }""",
            Load: "vus: 1, duration: 10s").RunOn(_target);

        Assert.Equal(away, stats.Unsent!.Stalled, tolerance: 100.0);
    }

    [Fact]
    public void A_user_waits_until_a_date()
    {
        new YamlJob(
            "{ url: @/a, think: '${later}' }", "variables: { later: { time: http, shift: 1m } }",
            "vus: 1, duration: 150s").RunOn(_target);

        Assert.Equal(3, _target.Requests.Count);
    }

    [Fact]
    public void A_range_of_think_times_can_begin_at_zero()
    {
        var steps = new YamlJob("{ url: @/a, think: [0s, 2s] }, { url: @/b, think: [0, 0] }").Read([])!
            .Workflows[0].Scenario!.Steps;

        Assert.Equal([new(Duration.Zero, Duration.FromSeconds(2)), null], steps.Select(step => step.Think));
    }

    [Theory]
    [InlineData("{ url: '@/${status}' }", "did you mean ${status()}?")]
    [InlineData("{ url: '@/${uuid()}' }", "perRound: true")]
    [InlineData("{ url: @/a, check: { a: { text: '${status()}' } } }", "use their field status")]
    [InlineData("{ repeat: 2, forEach: [1], steps: [{ url: @/a }] }", "does not go with another loop")]
    public void A_near_miss_is_told_the_right_form(string steps, string told) =>
        Assert.Contains(told, new YamlJob(steps).Fault(), StringComparison.Ordinal);

    private static string PathOf(ScriptedRequest request) => request.Line.Split(' ')[1][1..];
}
