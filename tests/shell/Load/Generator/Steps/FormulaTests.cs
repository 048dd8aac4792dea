using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class FormulaTests
{
    private const string Values = """
        variables:
          { n: 7, a-1: minus, word: "Kö😀ln", list: '[1,"b",{"c":null,"d e":[5]}]', twice: "${n * 2}" }
        """;

    private readonly VirtualTarget _target = new(request =>
        request.Line.Contains("/echo", StringComparison.Ordinal)
            ? ScriptedResponse.Status(500, request.Text)
            : ScriptedResponse.Ok);

    private string Body => _target.Requests[^1].Text.Split("\r\n\r\n")[1];

    [Theory]
    [InlineData("1 + 2 * 3 - 4 - -1", "4")]
    [InlineData("(twice + 1) % 4 / 2", "1.5")]
    [InlineData("0.1 + 0.20", "0.3")]
    [InlineData("a-1", "minus")]
    [InlineData("concat(round(2.5), ' ', round(19.9, 2), ' ', floor(-1.5))", "3 19.90 -2")]
    [InlineData("concat(list[1], list[-1].c, list[n - 5]['d e'][0], length(list))", "b53")]
    [InlineData("urlEncode(slice(word, 1, -2))", "%C3%B6%F0%9F%98%80")]
    [InlineData("slice(split('a.b.c', '.'), 1, 9)", """["b","c"]""")]
    [InlineData("upper(urlDecode('a+b%2f}'))", "A B/}")]
    [InlineData("hex(concat('\\n', \"'\", fromBase64('-_8')))", "0a27fbff")]
    [InlineData("concat(hex(slice(fromHex('ff80fe'), 0, 2)), length(fromHex('c3b6')))", "ff802")]
    // RFC 7636, appendix B.
    [InlineData(
        "base64url(sha256('dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk'))",
        "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM")]
    // RFC 4231, test case 1.
    [InlineData(
        "hmacSha256(fromHex('0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b'), 'Hi There')",
        "b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7")]
    public void A_placeholder_computes(string formula, string value)
    {
        Sending(formula).RunOn(_target);

        Assert.Equal($"is {value}", Body);
    }

    [Theory]
    [InlineData("md4(n)", "'md4' is not a function; use body, status,")]
    [InlineData("slice(n)", "write slice(value, from, to?)")]
    [InlineData("(n + 1", "character 7 must be a closing )")]
    [InlineData("n > 1", "compare outside of the placeholder")]
    [InlineData("n-1", "a minus needs spaces")]
    [InlineData("hex(wort)", "did you mean word?")]
    [InlineData("hex(${n})", "write names without ${}")]
    [InlineData("word * 2", "'*' needs two numbers")]
    [InlineData("hex(body())", "uses body(), which only")]
    public void A_wrong_formula_is_refused(string formula, string fault) =>
        Assert.Contains(fault, Sending(formula).Fault(), StringComparison.Ordinal);

    [Fact]
    public void Any_formula_is_refused_or_runs()
    {
        string[] pieces =
        [
            "n", "run", "list", "word", "0", "1e9", "99999999999999999999", "'", "'a'", "(", ")", "[", "]",
            ".", ", ", " - ", "*", "/", "%", "\\", "slice(", "round(", "fromBase64(", "json(", "split(",
        ];

        Gen.Int[0, pieces.Length - 1].Select(index => pieces[index]).Array[1, 7].Sample(
            drawn => Sending(string.Concat(drawn)) is var job && (job.Read([]) is null
                || job.RunOn(new(_ => ScriptedResponse.Ok)) is { Requests: 1 } or { Dropped: 1 }),
            iter: 1000);
    }

    [Theory]
    [InlineData("1 / (run - 1)", "division by 0")]
    [InlineData("list[run + 1].id", "the part 'id' is missing")]
    [InlineData("fromHex('ff80')", "a value has bytes that are no text; use base64 or hex")]
    [InlineData("upper(fromHex(concat('f', run)))", "a value has bytes that are no text; use base64 or hex")]
    public void A_value_that_cannot_be_computed_sends_nothing_and_says_why(string formula, string reason)
    {
        var stats = Sending(formula).RunOn(_target);

        Assert.Empty(_target.Requests);
        Assert.Equal($"not sent: POST /: {reason} 1", Loads.Errors(stats));
    }

    [Fact]
    public void A_value_from_json_keeps_its_type_and_a_missing_part_is_null_in_a_condition()
    {
        var target = new VirtualTarget(
            _ => ScriptedResponse.Status(200, """{"a":"42","n":42,"l":["true"]}"""));

        new YamlJob("""
            { url: @/, extract: { r: $, a: $.a, n: $.n } },
            { url: @/b, forEach: "${r.l}", if: "${r.none} == null",
              body: ["${json(a)}", "${json(n)}", "${json(r.a)}", "${json(item)}", "${json(a + 0)}"] }
            """).RunOn(target);

        Assert.EndsWith("""["42",42,"42","true",42]""", target.Requests[1].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_item_of_a_secret_list_is_in_no_sample()
    {
        var stats = new YamlJob(
            """{ url: "@/echo/${item}/${upper(item)}", forEach: "${split(k, ',')}" }""",
            "variables: { k: { value: 'hush-one,hush-two', secret: true } }").RunOn(_target);

        Assert.DoesNotContain(
            "hush", JsonSerializer.Serialize(Assert.Single(stats.Failures)),
            StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void Variables_that_double_each_other_end_at_the_limit()
    {
        var all = Enumerable.Range(1, 60).Select(i => $"v{i}: '${{v{i - 1}}}${{v{i - 1}}}'");
        var job = Sending("v60") with { Job = $"variables: {{ v0: '${{run}}', {string.Join(',', all)} }}" };

        Assert.Contains("1 MiB", Loads.Errors(job.RunOn(_target)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_variable_cannot_use_itself() => Assert.StartsWith(
        "uses itself", (Sending("a") with { Job = "variables: { a: '${hex(a)}' }" }).Fault());

    [Fact]
    public void A_signature_covers_a_body_with_typed_and_escaped_values()
    {
        new YamlJob(
            """
            { url: @/, headers: { Sum: "${sha256(body())}" }, body: { a: ["${json(n)}", "${json(a-1)}"],
              b: "${n}", c: "${json(slice(list, 0, 1))}", d: '${concat(n, "\n")}' } }
            """,
            Values).RunOn(_target);

        Assert.Equal("""{"a":[7,"minus"],"b":"7","c":[1],"d":"7\n"}""", Body);
        Assert.Contains(Sha256(Body), _target.Requests[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_computed_from_a_secret_is_in_no_sample()
    {
        var stats = new YamlJob(
            "{ url: '@/echo/${upper(sum)}', headers: { A: '${sum}', B: '${sha256(run)}' } }",
            "variables: { k: { value: hush-hush, secret: true }, sum: '${sha256(k)}' }").RunOn(_target);

        var sample = JsonSerializer.Serialize(Assert.Single(stats.Failures));
        Assert.Contains(Sha256("1"), sample, StringComparison.Ordinal);
        Assert.DoesNotContain(Sha256("hush-hush")[..12], sample, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void A_value_that_a_setup_computes_with_belongs_to_its_user()
    {
        new YamlJob(
            "{ url: '@/${sum}' }", "variables: { id: { uuid: true }, sum: '${sha256(id)}' }",
            "vus: 1, iterations: 2, setup: [{ url: '@/${sum}' }]").RunOn(_target);

        Assert.Equal(3, Assert.Single(_target.Requests.CountBy(request => request.Line)).Value);
    }

    [Fact]
    public void A_column_can_look_like_a_formula_and_have_quotes()
    {
        new YamlJob(
            """{ url: @/, body: "is ${r.it's (a) * 2} ${(r.n * 2)}" }""", "data: { r: r.csv }")
            .RunOn(_target.With("r.csv", "it's (a) * 2,n\n27\" screen,4\n\"b\",5\n"));

        Assert.Equal("is 27\" screen 8", Body);
    }

    [Fact]
    public void A_load_takes_variables_and_a_scale()
    {
        var job = new YamlJob("{ url: @/ }", $"{Values}\nscale: 10%", "vus: '${twice}', duration: '${n}m'");

        var load = Assert.Single(job.Read([])!.Workflows);

        Assert.Equal((2, Duration.FromMinutes(7)), (load.Vus, load.Duration));
        Assert.StartsWith(
            "is \"${run}\", which cannot be computed from the job's constant variables",
            (job with { Load = "vus: 1, duration: '${run}'" }).Fault());
    }

    private static YamlJob Sending(string formula) =>
        new($"{{ url: @/, body: {JsonSerializer.Serialize($"is ${{{formula}}}")} }}", Values);

    private static string Sha256(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
