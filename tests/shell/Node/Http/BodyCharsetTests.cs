using System.Net;
using System.Text;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

/// <summary>A submitted job file is decoded by its byte-order mark, or else by its charset.</summary>
public sealed class BodyCharsetTests
{
    private static readonly string File = Api.JobFile.Replace("checkout", "Prüfung");

    [Theory]
    [InlineData("; charset=\"UTF-8\"", "utf-8", false)]
    [InlineData("; charset=utf-16", "utf-16", false)]
    [InlineData("; charset=utf-16le", "utf-16", false)]
    [InlineData("; charset=iso-8859-1", "iso-8859-1", false)]
    [InlineData("; charset=Windows-1252", "iso-8859-1", false)]
    [InlineData("; charset=iso-8859-1", "utf-8", true)]
    [InlineData("; charset=utf-8", "utf-16", true)]
    [InlineData("", "utf-16BE", true)]
    public async Task A_job_file_is_decoded_by_its_mark_or_else_by_its_charset(
        string charset, string encoding, bool hasMark)
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answers(new ClientResponse.Accepted(JobSamples.Id));
        using var response = await SubmitAsync(api, charset, Encoding.GetEncoding(encoding), hasMark);

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        Assert.Equal("Prüfung", (await Api.ReadAsync(response, ApiJson.Compact.AcceptedJson)).Name);
    }

    [Fact]
    public async Task An_unknown_charset_is_refused_by_its_name()
    {
        await using var api = await Api.StartAsync();
        foreach (var charset in new[] { "utf-7", "nonsense" })
        {
            using var response = await SubmitAsync(api, $"; charset={charset}", Encoding.UTF8, false);
            var problem = await Api.ProblemAsync(response, HttpStatusCode.UnsupportedMediaType);

            Assert.Equal($"the charset '{charset}' is unknown; use utf-8", problem.Detail);
        }
    }

    [Fact]
    public async Task A_body_in_another_charset_than_it_says_is_malformed()
    {
        await using var api = await Api.StartAsync();
        using var response = await SubmitAsync(api, "", Encoding.Latin1, false);
        var problem = await Api.ProblemAsync(response, HttpStatusCode.BadRequest);

        Assert.StartsWith(
            "is not UTF-8 at line 1, column 14; save it as UTF-8", Assert.Single(problem.Faults!).Message);
    }

    [Fact]
    public async Task A_body_that_is_not_in_its_charset_is_not_tried_as_UTF_8()
    {
        await using var api = await Api.StartAsync();
        var content = new ByteArrayContent("{ }"u8.ToArray());
        content.Headers.TryAddWithoutValidation("Content-Type", "application/json; charset=utf-16");
        using var response = await api.SendAsync("POST", "/v1/jobs", content);
        var problem = await Api.ProblemAsync(response, HttpStatusCode.BadRequest);

        Assert.StartsWith("is not UTF-16", Assert.Single(problem.Faults!).Message);
    }

    private static Task<HttpResponseMessage> SubmitAsync(
        Api api, string charset, Encoding encoding, bool hasMark)
    {
        var mark = hasMark ? encoding.GetPreamble() : [];
        var content = new ByteArrayContent([.. mark, .. encoding.GetBytes(File)]);
        content.Headers.TryAddWithoutValidation("Content-Type", $"application/json{charset}");
        return api.SendAsync("POST", "/v1/jobs", content);
    }
}
