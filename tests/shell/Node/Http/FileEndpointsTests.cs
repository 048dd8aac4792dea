using System.Net;
using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

public sealed class FileEndpointsTests
{
    private static readonly byte[] Content = new byte[FileLimits.PieceBytes + 5];
    private static readonly string Sha256 = Convert.ToHexStringLower(SHA256.HashData(Content));

    [Fact]
    public async Task A_file_goes_to_the_gate_piece_by_piece_from_where_the_gate_has_it()
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answer = (request, _) => Task.FromResult<ClientResponse>(
            request is ClientRequest.KeepFile { Offset: 0 }
                ? new ClientResponse.FileHeld(FileLimits.PieceBytes, IsKept: false)
                : new ClientResponse.FileHeld(Content.Length, IsKept: true));
        // People copy digits in either case.
        using var response = await api.SendAsync(
            "PUT", $"/v1/files/{Sha256.ToUpperInvariant()}", new ByteArrayContent(Content));

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var kept = await Api.ReadAsync(response, ApiJson.Compact.FileJson);
        Assert.Equal(new FileJson(Sha256, Content.Length), kept);
        Assert.Equal(
            [(0, FileLimits.PieceBytes), (FileLimits.PieceBytes, 5)],
            api.Gate.Asked.Cast<ClientRequest.KeepFile>().Select(keep => (keep.Offset, keep.Piece.Length)));
    }

    [Fact]
    public async Task A_body_with_another_hash_reaches_no_gate()
    {
        await using var api = await Api.StartAsync();
        using var response = await api.SendAsync("PUT", $"/v1/files/{Sha256}", new ByteArrayContent([1]));
        var problem = await Api.ProblemAsync(response, HttpStatusCode.UnprocessableEntity);

        Assert.EndsWith(":wrong-sha256", problem.Type, StringComparison.Ordinal);
        Assert.Empty(api.Gate.Asked);
    }

    [Theory]
    [InlineData("GET", "users.csv", HttpStatusCode.BadRequest)]
    [InlineData("PUT", "12", HttpStatusCode.BadRequest)]
    public async Task A_path_without_a_hash_is_refused(string method, string name, HttpStatusCode status)
    {
        await using var api = await Api.StartAsync();
        using var response = await api.SendAsync(method, $"/v1/files/{name}");

        var problem = await Api.ProblemAsync(response, status);
        Assert.Contains("sha256sum", problem.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.NotFound)]
    public async Task Its_headers_alone_say_whether_the_gates_have_a_file(bool isKept, HttpStatusCode status)
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answers(new ClientResponse.FileHeld(5, isKept));
        using var response = await api.SendAsync("HEAD", $"/v1/files/{Sha256}");

        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task A_job_that_names_a_file_without_describing_it_is_refused_with_advice()
    {
        await using var api = await Api.StartAsync();
        using var response = await api.SubmitAsync("""
            { "name": "files", "files": ["run.sh"], "workflows": [
              { "name": "run", "kind": "exec", "duration": "1s", "exec": { "command": ["./run.sh"] } } ] }
            """);
        var problem = await Api.ProblemAsync(response, HttpStatusCode.UnprocessableEntity);

        var fault = Assert.Single(problem.Faults!);
        Assert.Equal("$.files[0]", fault.Path);
        Assert.Contains("PUT /v1/files/{sha256}", fault.Message, StringComparison.Ordinal);
    }
}
