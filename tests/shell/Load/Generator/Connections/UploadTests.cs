using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

public sealed class UploadTests : IDisposable
{
    private readonly string _files = Directory.CreateTempSubdirectory("upload-").FullName;
    private readonly string _text = string.Concat(Enumerable.Range(0, 50_000));

    public UploadTests() => File.WriteAllText(Path.Combine(_files, "a.bin"), _text);

    [Fact]
    public void A_request_refers_to_a_file_that_is_read_once()
    {
        var files = new WorkloadFiles(new SystemHost(), _files);
        var (body, request) = (new RequestBuffer(), new RequestBuffer());
        body.Share(files.Read("a.bin"));
        body.Own.Add("|");
        body.Share(files.Read("a.bin"));
        request.Own.Add("head|");
        request.Add(body.Written);

        Assert.Equal("head||".Length, request.Own.Length);
        Assert.Same(request.Written.Shared.Span[0].Bytes, request.Written.Shared.Span[1].Bytes);
        Assert.Equal($"head|{_text}|{_text}", Encoding.ASCII.GetString(request.Written.Start(long.MaxValue)));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    [InlineData("proxy")]
    public async Task Files_and_fields_arrive_in_their_order(string way)
    {
        using var certificate = way == "https" ? TlsTests.NewCertificate() : null;
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok, certificate: certificate);
        var http = way == "proxy" ? $"\"proxy\": \"{target.Url}\"" : "\"tls\": { \"unchecked\": true }";

        var stats = await Loads.RunAsync(Loads.Counted(target.Url, 2, vus: 1) with
        {
            FilesDirectory = _files,
            Scenario = $$"""
                { "http": { {{http}} }, "steps": [{ "url": "{{target.Url}}/", "multipart": [
                  { "name": "a", "file": "a.bin" }, { "name": "who", "text": "user ${vu}" },
                  { "name": "b", "file": "a.bin" }] }] }
                """,
        });

        Assert.Equal(("", 2), (Loads.Errors(stats), target.Requests.Count));
        Assert.Equal(target.Requests.Sum(request => request.Text.Length), stats.Traffic!.BytesSent);
        Assert.All(target.Requests, request => Assert.Matches(
            @"(?s)name=""a"".*\nFILE\r.*\nuser \d.*name=""b"".*\nFILE\r\n.*--\r\n$",
            request.Text.Replace(_text, "FILE", StringComparison.Ordinal)));
    }

    public void Dispose() => Directory.Delete(_files, recursive: true);
}
