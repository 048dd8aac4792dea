using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Cli.JobFiles;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles;

public sealed class YamlTests
{
    [Theory]
    [InlineData("name: 5", "{\"name\":\"5\"}")]
    [InlineData("name: no", "{\"name\":\"no\"}")]
    [InlineData("seed: 5 # five", "{\"seed\":5}")]
    [InlineData("seed: '5'", "{\"seed\":\"5\"}")]
    [InlineData("maxWait: 1m30s", "{\"maxWait\":\"1m30s\"}")]
    [InlineData("maxWait: 90", "{\"maxWait\":90}")]
    [InlineData("maxWait:", "{\"maxWait\":null}")]
    [InlineData(
        "bestEffort: { enabled: yes, waitForAll: Off }",
        "{\"bestEffort\":{\"enabled\":true,\"waitForAll\":false}}")]
    [InlineData(
        "variables: { a: 007, b: 1.10, c: yes, d: !!str 5 }",
        "{\"variables\":{\"a\":\"007\",\"b\":1.10,\"c\":\"yes\",\"d\":\"5\"}}")]
    [InlineData("thresholds: [p95Ms < 200]", "{\"thresholds\":[\"p95Ms < 200\"]}")]
    [InlineData(
        "before: [{ webSocket: { send: { v: 1, b: true }, await: true } }]",
        """{"before":[{"webSocket":{"send":{"v":1,"b":true},"await":true}}]}""")]
    [InlineData(
        "before: [{ webSocket: { send: [1, { v: 1 }], await: no } }, { stream: { until: true } }]",
        """{"before":[{"webSocket":{"send":["1",{"v":1}],"await":"no"}},{"stream":{"until":true}}]}""")]
    public void Values_get_the_type_that_the_reader_wants(string yaml, string json) =>
        Assert.Equal(json, JsonOf(yaml));

    [Fact]
    public void Bodies_keep_their_lines_and_values_of_json_bodies_their_types() => Assert.Equal(
        """{"workflows":[{"http":{"headers":{"X-Code":"200"},"body":"<a>\n  é\n</a>\n"}},"""
            + """{"http":{"body":{"n":5,"t":"5","f":true}}}]}""",
        JsonOf("""
            workflows:
            - http:
                headers:
                  X-Code: 200
                body: |
                  <a>
                    é
                  </a>
            - http:
                body: { n: 5, t: "5", f: true }
            """));

    [Fact]
    public void Anchors_and_merge_keys_are_written_out() => Assert.Equal(
        """{"x":{"a":1,"b":2},"y":{"a":1,"b":3},"z":{"c":0,"a":1,"b":2},"l":[[7],[7]]}""",
        JsonOf("""
            x: &x { a: 1, b: 2 }
            y: { <<: *x, b: 3 }
            z:
              <<: [&c { c: 0 }, *x]
            l: [&l [7], *l]
            """));

    [Fact]
    public void Each_value_stays_on_its_line()
    {
        const string Yaml = "# one\nname: x\n\nworkflows:\n  - name: a\n    http:\n      url: |\n        "
            + "u\n      body: b\n";
        var json = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(Yaml)).Json;

        Assert.Equal(2, JsonLines.LineOf(json, "$.name"));
        Assert.Equal(5, JsonLines.LineOf(json, "$.workflows[0].name"));
        Assert.Equal(6, JsonLines.LineOf(json, "$.workflows[0].http"));
        Assert.Equal(7, JsonLines.LineOf(json, "$.workflows[0].http.url"));
        Assert.Equal(9, JsonLines.LineOf(json, "$.workflows[0].http.body"));
    }

    [Theory]
    [InlineData(
        "Accept: */*",
        "line 1, column 9: no &/* stands before */*; a string that begins with * needs quotes")]
    [InlineData(
        "a: { b:\u00a02 }",
        "line 1, column 6: here is a no-break space or the like (U+00A0); type a plain space")]
    [InlineData("a: b: c", "line 1, column 5: While scanning a plain scalar value, found invalid mapping.")]
    [InlineData(
        "a: [1,\n2\nb: 3\n",
        "line 1, column 6: what follows lacks its end, such as ], or has a wrong \\u escape")]
    [InlineData("a: 1\n---\na: 2", "line 2, column 1: a second document begins; keep one job in a file")]
    [InlineData("<<: 1", "line 1, column 1: << needs the *name of an object")]
    [InlineData("", "line 1, column 1: the file is empty")]
    public void What_is_not_yaml_is_told_with_its_place(string yaml, string fault) =>
        Assert.Equal($"is not valid YAML at {fault}", FaultOf(yaml));

    [Theory]
    [InlineData("a: 1\nb:\n\t- 1\nc: 2\nd: 3")]
    [InlineData("a: 1\nb: 2\n\tc: 3\nd: 4")]
    public void A_tab_is_told_with_its_own_line(string yaml) =>
        Assert.StartsWith("is not valid YAML at line 3, ", FaultOf(yaml), StringComparison.Ordinal);

    [Theory]
    [InlineData("job.json", "name: x", true)]
    [InlineData("job", "# x\nname: x", true)]
    [InlineData("job.yaml", "{ \"name\": \"x\", /* x */ }", false)]
    [InlineData("job.yaml", "{ name: x }", true)]
    [InlineData("job.json", "{ name: x }", false)]
    public void Its_name_or_its_beginning_tells_yaml_from_json(string file, string text, bool isYaml)
    {
        foreach (var encoding in (Encoding[])[new UTF8Encoding(true), Encoding.Unicode])
        {
            var saved = (byte[])[.. encoding.GetPreamble(), .. encoding.GetBytes(text)];
            var json = JobText.Of(file, saved).Json;

            Assert.Equal(isYaml, !json.Span.SequenceEqual(saved));
        }
    }

    [Fact]
    public void Anchors_cannot_grow_without_end()
    {
        var lines = Enumerable.Range(1, 40).Select(i => $"a{i}: &a{i} [*a{i - 1}, *a{i - 1}]");
        var merges = Enumerable.Range(1, 40).Select(i => $"a{i}: &a{i} {{ <<: [*a{i - 1}, *a{i - 1}] }}");
        var often = Enumerable.Repeat("*a", 300);
        var wide = Enumerable.Range(0, 400).Select(i => $"k{i}: 1");

        Assert.Contains(
            "has more than 1048576 bytes or 64 levels",
            FaultOf($"a0: &a0 [x]\n{string.Join('\n', lines)}"), StringComparison.Ordinal);
        Assert.Null(FaultOf($"a0: &a0 {{ x: 1 }}\n{string.Join('\n', merges)}"));
        Assert.Contains(
            "adds more than 100000 fields",
            FaultOf($"a: &a {{ {string.Join(", ", wide)} }}\nb: {{ <<: [{string.Join(", ", often)}] }}"),
            StringComparison.Ordinal);
        Assert.Contains("nested too deeply", FaultOf(new string('[', 100_000)), StringComparison.Ordinal);
    }

    [Fact]
    public void Whatever_is_read_becomes_json_or_has_a_fault()
    {
        string[] parts =
        [
            "a", "b", ": ", ":", "- ", "\n", "\n  ", "\n    ", "\t", "[", "]", "{", "}", ", ", "&a ", "*a",
            "<<: ", "|", ">", "'", "\"", "\\u00e9", "\\ud83d", "#", " #", "? ", "!!str ", "!x", "---\n",
            "...", "%", "@", "1", "é", "\0",
            "\r\n", "\u2028", "${x}", "0x", "~",
        ];
        Gen.Int[0, parts.Length - 1].Select(i => parts[i]).Array[0, 14].Select(string.Concat).Sample(
            text =>
            {
                // The first character tells UTF-16.
                var read = JobText.Of("job.yaml", Encoding.UTF8.GetBytes($"#\n{text}"));
                return read.Fault is null == JsonText.Parse(read.Json, out _) is not null;
            },
            iter: 4000);
    }

    private static string? FaultOf(string yaml) => JobText.Of("job.yaml", Encoding.UTF8.GetBytes(yaml)).Fault;

    private static string JsonOf(string yaml)
    {
        var read = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(yaml));
        Assert.Null(read.Fault);
        return Encoding.UTF8.GetString(read.Json.Span).Replace("\n", "", StringComparison.Ordinal);
    }
}
