using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class SeenRequestTests
{
    private static readonly SeenRequest Failed = new(0, "status 500") { Method = "GET", Url = "http://h/" };

    [Theory]
    [InlineData("Authorization: Basic YTpi", "Authorization: Basic ***")]
    [InlineData("authorization: abcdef", "authorization: ***")]
    [InlineData("X-Api-Key: 1", "X-Api-Key: ***")]
    [InlineData("Cookie: a=1; b=2", "Cookie: a=***; b=***")]
    [InlineData("Set-Cookie: a=1; Path=/", "Set-Cookie: a=***; Path=/")]
    [InlineData("Location: http://u:p@h/?id_token=1&a=2", "Location: http://u:***@h/?id_token=***&a=2")]
    [InlineData("WWW-Authenticate: Basic realm=\"a\"", "WWW-Authenticate: Basic realm=\"a\"")]
    public void Headers_keep_their_names_and_lose_their_secrets(string header, string masked) =>
        Assert.Equal(masked, (Failed with { Headers = [header] }).ToSample("", default).Headers);

    [Theory]
    [InlineData("""{"accessToken": "a\"b", "author": "c"}""", """{"accessToken": "***", "author": "c"}""")]
    [InlineData("""{"pin":1234,"a":"{\"pass\":\"b\"}"}""", """{"pin":***,"a":"{\"pass\":\"***\"}"}""")]
    [InlineData("""{"secret": "cut o""", """{"secret": "***""")]
    [InlineData("<Password>a</Password>", "<Password>***</Password>")]
    [InlineData("""<input name="_csrf" value="a">""", """<input name="_csrf" value="***">""")]
    [InlineData("""<input value="a" name="form_token">""", """<input value="***" name="form_token">""")]
    [InlineData("""<s:Password Type="x">a</s:Password>""", """<s:Password Type="x">***</s:Password>""")]
    [InlineData("""{"token":{"v":"a"},"tokens":["b"],"n":1}""", """{"token":{***},"tokens":[***],"n":1}""")]
    [InlineData("""{"name":"password","value":"a"}""", """{"name":"password","value":"***"}""")]
    [InlineData("""{"code":"E1","to":"/cb?code=a"}""", """{"code":"E1","to":"/cb?code=***"}""")]
    [InlineData("the token is missing", "the token is missing")]
    public void A_body_loses_the_values_that_have_secret_names(string body, string masked) =>
        Assert.Equal(masked, (Failed with { Body = body }).ToSample("", default).Body);

    [Fact]
    public void A_secret_is_masked_wherever_the_target_repeats_it_or_its_beginning()
    {
        var seen = Failed with
        {
            RequestHeaders = [$"Authorization: Basic {Convert.ToBase64String("anna:apple pie"u8)}"],
            RequestBody = "user=anna&password=one+long%26secret+text"u8.ToArray(),
            Body = "neither apple pie nor one long&secret text fits anna; one long&secr",
        };

        Assert.Equal("neither *** nor *** fits anna; ***", seen.ToSample("", default).Body);
    }

    [Fact]
    public void A_header_without_a_blank_gives_its_whole_secret_and_a_plain_place_gives_none()
    {
        var source = new ResponseSource.Json(JsonPath.TryParse("$.id")!);
        var seen = Failed with { Headers = ["X-Token:abcdef"], Extracted = [(source, "1234")] };

        Assert.Equal("*** 1234", (seen with { Body = "abcdef 1234" }).ToSample("", default).Body);
    }

    [Fact]
    public void A_value_from_a_secret_place_is_masked_whatever_its_name_is()
    {
        var source = new ResponseSource.Json(JsonPath.TryParse("$.access_token")!);
        var seen = Failed with { Url = "http://h/me?t=abcdef", Extracted = [(source, "abcdef")] };

        Assert.Equal("GET http://h/me?t=***", seen.ToSample("", default).Request);
    }

    [Fact]
    public void A_check_of_a_cookie_shows_neither_value()
    {
        var rule = new RuleOutcome("c", false, "\"a\"", "\"b\"") { Source = new ResponseSource.Cookie("c") };

        var sample = (Failed with { Rules = [rule] }).ToSample("", default);

        Assert.Equal(("***", "***"), (sample.Expected, sample.Actual));
    }

    [Fact]
    public void Any_request_gives_a_sample_that_nodes_can_read() =>
        Gen.Byte.Array[0, 3000].Select(bytes => Encoding.UTF8.GetString(bytes)).Array[3].Sample(texts =>
        {
            var seen = Failed with
            {
                Url = texts[0],
                Headers = [$"Set-Cookie: {texts[1]}", $"Authorization: {texts[2]}", texts[0]],
                Body = $"😀token={texts[1]}😀{texts[2]}",
                Values = [("token", texts[2])],
            };
            var writer = new FieldWriter();
            AttemptStats.Write(writer, AttemptStats.None with { Failures = [seen.ToSample("", default)] });
            var reader = new FieldReader(writer.Written);
            Assert.NotNull(AttemptStats.Read(ref reader));
        });
}
