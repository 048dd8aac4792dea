using static Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts.JobDesk;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts;

public sealed class IncludeTests : IDisposable
{
    private const string Steps = Start + "[{ url: 'http://a.test/${a}${b}' }] }\n";

    private readonly JobDesk _desk = new();

    public void Dispose() => _desk.Dispose();

    [Fact]
    public void Lists_are_joined_and_the_later_file_wins_by_name()
    {
        _desk.Write(
            "p/base.yaml", "{ variables: { a: 1, b: 1, c: { env: UNSET } }, thresholds: [p95Ms < 1] }");
        _desk.Write("p/one.yaml", "include: base.yaml\nhttp: { headers: { X-A: one, X-B: one, X-C: one } }");
        _desk.Write("p/two.json", """{ "include": ["./base.yaml"], "variables": { "a": 2 } }""");

        var job = _desk.Compose(Steps + """
            include: [p/one.yaml, p/two.json]
            variables: { b: 3 }
            thresholds: [errors < 1]
            http: { headers: { x-a: own, X-B: null } }
            """);

        AssertIs("""{ "a": 2, "b": 3 }""", job["variables"]);
        AssertIs("""["p95Ms < 1", "errors < 1"]""", job["thresholds"]);
        AssertIs("""{ "X-C": "one", "x-a": "own" }""", job["workflows"]![0]!["http"]!["headers"]);
    }

    [Fact]
    public void Before_and_after_get_the_shared_headers_whose_values_they_have()
    {
        var job = _desk.Compose(Start + """
            [{ url: 'http://a.test/' }] }
            http: { headers: { X-Key: k }, auth: { bearer: '${token}' } }
            before: [{ url: 'http://a.test/login', extract: { token: $.t } }]
            after: [{ url: 'http://a.test/reset', headers: { X-Key: own } }]
            """);

        Assert.Equal(
            ("k", null), ((string?)job["before"]![0]!["headers"]!["X-Key"], job["before"]![0]!["auth"]));
        AssertIs(
            """
            { "auth": { "bearer": "${token}" }, "url": "http://a.test/reset", "headers": { "X-Key": "own" } }
            """,
            job["after"]![0]);
    }

    [Fact]
    public void A_file_is_found_beside_the_part_that_names_it()
    {
        using var other = new JobDesk();
        other.Write("rows.csv", "id\n7\n");
        var part = Path.GetRelativePath(
            _desk.PathOf("."), other.Write("part.yaml", "data: { rows: rows.csv }"));

        var (file, messages) = _desk.Check(
            Start + $"[{{ url: 'http://a.test/${{rows.id}}' }}] }}\ninclude: {part}");

        Assert.Empty(messages);
        Assert.Equal("id\n7\n"u8, Assert.Single(file.Files).Read());
        Assert.DoesNotContain("..", file.Files[0].Description.Name, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "include: job.yaml", "part.yaml: $.include: makes a cycle: job.yaml -> part.yaml -> job.yaml;")]
    [InlineData("\ninclude: [gone.yaml]",
        "part.yaml: $.include[0]: names \"gone.yaml\", which does not exist (line 2)")]
    [InlineData("a: [", "job.yaml: $.include: names \"part.yaml\", which is not valid YAML at line")]
    [InlineData("- url: x", "job.yaml: $.include: names \"part.yaml\", which has no fields of a job")]
    [InlineData("thresholds:\n- p95Ms < 9\n- slow", "part.yaml: $.thresholds[1]: is \"slow\"; use")]
    public void A_fault_names_the_file_that_has_it(string part, string start)
    {
        _desk.Write("part.yaml", part);

        var (_, messages) = _desk.Check(Steps + "variables: { a: 1, b: 2 }\ninclude: part.yaml");

        Assert.StartsWith(start, Assert.Single(messages), StringComparison.Ordinal);
    }

    [Fact]
    public void A_chosen_workflow_keeps_only_its_thresholds()
    {
        _desk.Write("rows.csv", "id\n7\n");
        var (file, messages) = _desk.Check(
            """
            name: j
            data: { rows: rows.csv }
            variables: { key: { env: UNSET_KEY, secret: true } }
            thresholds: [p95Ms < 9, { condition: errors < 1, step: fill },
                { condition: errors < 2, workflow: b }]
            workflows:
            - { name: a, kind: http, vus: 1, iterations: 1,
                steps: [{ name: fill, url: 'http://a.test/${rows.id}${key}' }] }
            - { name: b, kind: http, vus: 1, iterations: 1, dependsOn: [a], pause: 1s,
                http: { url: 'http://a.test/' } }
            """,
            new() { Workflows = ["b"] });

        var job = file.CheckOrThrow(null);
        Assert.Equal(("b", 0), (Assert.Single(job.Workflows).Name, job.Workflows[0].DependsOn.Count));
        Assert.Empty(file.Files);
        Assert.Equal(["p95Ms < 9", "errors < 2"], job.Thresholds.Select(threshold => threshold.Text));
        Assert.StartsWith(
            "job.yaml: $.thresholds[1]: is left out", Assert.Single(messages), StringComparison.Ordinal);
    }
}
