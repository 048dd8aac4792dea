using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class ValueTypeTests
{
    private const string Read = "{ url: @/a, extract: { zip: $.zip, n: $.n, all: $ } }, ";
    private const string Values = "variables: { price: 59.7, list: ['1', 2] }\ndata: { row: a.jsonl }";

    private readonly VirtualTarget _target =
        new VirtualTarget(_ => ScriptedResponse.Status(200, """{"zip":"10115","n":5,"sum":"59.70"}"""))
            .With("a.jsonl", """{"zip":"10115","n":5,"none":""}""");

    // The digests are those of RFC 3174, RFC 1321 and RFC 4231.
    [Theory]
    [InlineData("row.zip", "\"10115\"")]
    [InlineData("row.n", "5")]
    [InlineData("row.none", "\"\"")]
    [InlineData("slice(zip, 0, 2)", "\"10\"")]
    [InlineData("replace(zip, '1', '2')", "\"20225\"")]
    [InlineData("hex(n)", "\"35\"")]
    [InlineData("zip + 0", "10115")]
    [InlineData("concat(n, '.', n)", "5.5")]
    [InlineData("concat('[', zip, ']')", "[10115]")]
    [InlineData("list", "[\"1\",2]")]
    [InlineData("list[0]", "\"1\"")]
    [InlineData("sha1('abc')", "\"a9993e364706816aba3e25717850c26c9cd0d89d\"")]
    [InlineData("md5('abc')", "\"900150983cd24fb0d6963f7d28e17f72\"")]
    [InlineData("slice(hmacSha512('Jefe', 'what do ya want for nothing?'), 0, 16)", "\"164b7a7bfcf819e2\"")]
    public void A_value_is_sent_with_its_type(string formula, string json)
    {
        new YamlJob(Read + $$$"""{ url: @/b, body: { v: "${json({{{formula}}})}" } }""", Values)
            .RunOn(_target);

        Assert.EndsWith($$"""{"v":{{json}}}""", _target.Requests[1].Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("${all}", true)]
    [InlineData("${json(zip)}", true)]
    [InlineData("${zip}", false)]
    public void A_body_that_is_one_value_has_its_content_type(string body, bool isJson)
    {
        new YamlJob(Read + $"{{ url: @/b, body: '{body}' }}").RunOn(_target);

        Assert.Equal(isJson, _target.Requests[1].Text.Contains("application/json", StringComparison.Ordinal));
    }

    [Fact]
    public void A_string_that_loses_its_quotes_is_told()
    {
        var stats = new YamlJob(Read + """{ url: @/b, body: '{"a": ${zip}, "b": ${n}}' }""").RunOn(_target);

        Assert.EndsWith("write ${json(zip)}", Assert.Single(stats.Notes).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("59.7", false)]
    [InlineData("'${price}'", true)]
    [InlineData("'${3 * 19.90}'", true)]
    [InlineData("'59.7'", false)]
    [InlineData("59.71", false)]
    public void A_number_is_compared_as_a_number(string wanted, bool holds) =>
        Assert.Equal(holds, Checking(wanted).RunOn(_target).Errors == 0);

    [Theory]
    [InlineData("59.7", 0)]
    [InlineData("'59.7'", 1)]
    public void A_written_number_equals_a_text_without_a_type(string wanted, int errors) => Assert.Equal(
        errors,
        new YamlJob($"{{ url: @/a, check: {{ c: {{ regex: '59.70', is: {wanted} }} }} }}")
            .RunOn(_target).Errors);

    [Fact]
    public void A_repeated_key_ignores_what_older_gates_do_not_read()
    {
        Assert.Equal(Payload("'59.7'"), Payload("59.7"));
        Assert.NotEqual(Payload("59.8"), Payload("59.7"));

        static PayloadFingerprint Payload(string wanted) =>
            PayloadFingerprint.Of(ComparedJob.Of(Checking(wanted).Read([])!), JobFields.Write);
    }

    [Fact]
    public void A_soft_check_that_fails_has_a_sample()
    {
        var stats = Checking("1, soft: true").RunOn(_target);

        var sample = Assert.Single(stats.Failures);
        Assert.Equal((0, "soft check failed: c", "\"59.70\""), (stats.Errors, sample.Kind, sample.Actual));
    }

    [Fact]
    public void A_variable_in_quotes_that_is_sent_as_a_number_is_told()
    {
        var notes = new List<JobNote>();

        new YamlJob("{ url: @/a, body: ['${json(a)}', '${json(b)}'] }", "variables: { a: '1', b: 1 }")
            .Read([], notes);

        Assert.StartsWith("sends the variable a as", Assert.Single(notes).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_item_of_a_secret_list_is_masked()
    {
        var job = Checking("1") with { Job = "variables: { pin: { value: [a1b2, '10115'], secret: true } }" };

        Assert.DoesNotContain("10115", job.RunOn(_target).Failures[0].Body, StringComparison.Ordinal);
    }

    [Fact]
    public void A_threshold_takes_constants_only()
    {
        var job = new YamlJob("{ url: @/a }", Values + "\nthresholds: ['p95Ms < ${price * 2}']");

        Assert.Equal(119_400_000, job.Read([])!.Thresholds[0].LimitMillionths);
        Assert.Contains(
            "constant variables", (job with { Job = "thresholds: ['p95Ms < ${vu}']" }).Fault(),
            StringComparison.Ordinal);
    }

    private static YamlJob Checking(string wanted) =>
        new($"{{ url: @/a, check: {{ c: {{ json: $.sum, is: {wanted} }} }} }}", Values);
}
