using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results.Series;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Tests.Shell.Cli;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

public sealed class LoadMetricsTests
{
    [Theory]
    [InlineData("requests_total{#,step=\"pay\",workflow=\"w\"} 4")]
    [InlineData("errors_total{#,step=\"pay\",workflow=\"w\"} 1")]
    [InlineData("request_duration_seconds_bucket{#,step=\"pay\",workflow=\"w\",le=\"0.0025\"} 0")]
    [InlineData("request_duration_seconds_bucket{#,step=\"pay\",workflow=\"w\",le=\"1.5\"} 3")]
    [InlineData("request_duration_seconds_bucket{#,step=\"pay\",workflow=\"w\",le=\"2\"} 4")]
    [InlineData("request_duration_seconds_count{#,step=\"pay\",workflow=\"w\"} 4")]
    [InlineData("dropped_total{#,workflow=\"w\"} 2")]
    [InlineData("users{#,workflow=\"w\"} 7")]
    public void A_job_has_series_whose_labels_stay_text(string line)
    {
        using var registry = new MetricsRegistry();
        registry.Loads.Add(() => LoadSamples.Shown("a\"}\n"), NullLogger.Instance);
        var labels = $"datacenter=\"east\",job_id=\"{new JobId(1, 2)}\",job_name=\"a\\\"}}\\n\""
            + $",job_start=\"{LoadSamples.Shown("a").Jobs[0].Submitted.UnixMilliseconds}\"";

        Assert.Contains(
            $"hyperscale_load_{line.Replace("#", labels, StringComparison.Ordinal)}",
            registry.Write().Split('\n'));
    }

    [Theory]
    [InlineData(NodeRole.Gate, "hyperscale_jobs_ended_total{node=\"n\",state=\"Failed\"} 0")]
    [InlineData(NodeRole.Manager, "hyperscale_workers_lost_total{node=\"n\"} 0")]
    [InlineData(NodeRole.Worker, "hyperscale_resource_guard_kills_total{node=\"n\",violation=\"memory\"} 0")]
    public void Counters_begin_at_0(NodeRole role, string line)
    {
        using var registry = new MetricsRegistry();
        new NodeTelemetry(registry.Meter, NullLogger.Instance).Begin(NodeId.Of("n"), role);

        Assert.Contains(line, registry.Write().Split('\n'));
    }

    [Theory]
    [InlineData("grpc", "0", "", null)]
    [InlineData("grpc", "16", "", "gRPC status 16")]
    [InlineData("grpc", "0", "0A07080312036F6C64", "it refused 3 values: old")]
    [InlineData("http/protobuf", "200", "", null)]
    [InlineData("http/protobuf", "401", "", "status 401")]
    [InlineData("http/protobuf", "200", "0A07080312036F6C64", "it refused 3 values: old")]
    [InlineData("http/protobuf", "200", "0A7F", "its response is not OTLP")]
    public async Task What_a_collector_does_not_take_is_told(
        string protocol, string status, string answer, string? fault)
    {
        var (isGrpc, got) = (protocol == "grpc", "");
        await using var server = await StartAsync(isGrpc, async context =>
        {
            using var body = new StreamReader(context.Request.Body, Encoding.Latin1);
            got = $"{context.Request.Path} {context.Request.Headers["key"]} {await body.ReadToEndAsync()}";
            await AnswerAsync(context, isGrpc, status, Convert.FromHexString(answer));
        });
        using var collector = new OtlpCollector(new(name => name.Split("OTLP_")[^1] switch
        {
            "ENDPOINT" => server.Urls.Single(),
            "PROTOCOL" => protocol,
            "METRICS_HEADERS" => "other=1, key=a%20b",
            _ => null,
        }));
        var shown = LoadSamples.Shown("shop");

        var told = await collector.SendAsync(
            [.. LoadSeries.Of(shown.Jobs[0])], shown.At, TestContext.Current.CancellationToken);

        Assert.Equal(fault is null, told is null);
        Assert.Contains(fault ?? "", told ?? "", StringComparison.Ordinal);
        var path = isGrpc ? @"/[\w.]+MetricsService/Export" : "/v1/metrics";
        Assert.Matches($"(?s)^{path} a b .*load.requests.*shop", got);
    }

    [Theory(Explicit = true)]
    [InlineData("0", "")]
    [InlineData("8", "the last numbers were not sent over OTLP")]
    public async Task Run_sends_the_numbers_of_a_short_job_before_it_exits(string status, string told)
    {
        var got = new ConcurrentQueue<string>();
        await using var server = await StartAsync(isGrpc: true, async context =>
        {
            using var body = new StreamReader(context.Request.Body, Encoding.Latin1);
            got.Enqueue(await body.ReadToEndAsync());
            await AnswerAsync(context, isGrpc: true, status, []);
        });
        var folder = Directory.CreateTempSubdirectory("hyperscale-otlp-");
        var job = Path.Combine(folder.FullName, "job.yaml");
        await File.WriteAllTextAsync(
            job,
            "{ name: short, target: builtin, workflows: "
            + "[{ name: w, kind: http, vus: 1, iterations: 3, http: { url: '${TARGET}' } }] }",
            TestContext.Current.CancellationToken);

        await using var run = CliProcess.StartWith(
            ("OTEL_EXPORTER_OTLP_ENDPOINT", server.Urls.Single()), "run", job, "--out", folder.FullName);
        var ended = await run.EndAsync();
        folder.Delete(recursive: true);

        Assert.Equal((0, told), (ended.Code, ended.Error.Replace("hyperscale: ", "").Split(':')[0]));
        string[] names = ["load.requests", "hyperscale.retry.budget.consumed"];
        foreach (var name in names)
            Assert.Contains(got, message => message.Contains(name, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("http/protobuf", "503", "0", 2)]
    [InlineData("http/protobuf", "429", "3600", 1)]
    [InlineData("http/protobuf", "500", "0", 1)]
    [InlineData("grpc", "14", "", 2)]
    [InlineData("grpc", "8", "", 1)]
    [InlineData("grpc", "8", "no base64", 1)]
    [InlineData("grpc", "8", "GhsKFS9nb29nbGUucnBjLlJldHJ5SW5mbxICCgA", 2)]
    public async Task It_tries_again_where_the_specification_says_so(
        string protocol, string status, string wait, int tries)
    {
        var (isGrpc, got) = (protocol == "grpc", 0);
        await using var server = await StartAsync(isGrpc, async context =>
        {
            var isBusy = Interlocked.Increment(ref got) == 1;
            await context.Request.Body.CopyToAsync(Stream.Null);
            if (isGrpc) context.Response.AppendTrailer("grpc-status-details-bin", wait);
            else context.Response.Headers.RetryAfter = wait;
            var success = isGrpc ? "0" : "200";
            await AnswerAsync(context, isGrpc, isBusy ? status : success, []);
        });
        using var collector =
            new OtlpCollector(OtlpSettingsTests.Of($"ENDPOINT={server.Urls.Single()};PROTOCOL={protocol}"));

        var told = await collector.SendAsync([], default, TestContext.Current.CancellationToken);

        Assert.Equal((tries, tries == 2), (got, told is null));
    }

    [Fact]
    public async Task A_gRPC_call_is_compressed_and_keeps_the_path_of_the_endpoint()
    {
        var got = "";
        await using var server = await StartAsync(isGrpc: true, async context =>
        {
            await context.Request.Body.ReadExactlyAsync(new byte[5]);
            await using var unpacked = new GZipStream(context.Request.Body, CompressionMode.Decompress);
            using var body = new StreamReader(unpacked);
            got = $"{context.Request.Path} {await body.ReadToEndAsync()}";
            await AnswerAsync(context, isGrpc: true, "0", []);
        });
        using var collector =
            new OtlpCollector(OtlpSettingsTests.Of($"ENDPOINT={server.Urls.Single()}/otlp;COMPRESSION=gzip"));

        Assert.Null(await collector.SendAsync([], default, TestContext.Current.CancellationToken));
        Assert.Matches("(?s)^/otlp/opentelemetry.*/Export .*hyperscale", got);
    }

    private static async Task AnswerAsync(HttpContext context, bool isGrpc, string status, byte[] message)
    {
        if (isGrpc)
        {
            context.Response.ContentType = "application/grpc";
            context.Response.AppendTrailer("grpc-status", status);
            message = [0, 0, 0, 0, (byte)message.Length, .. message];
        }
        else context.Response.StatusCode = int.Parse(status, provider: null);

        await context.Response.Body.WriteAsync(message);
    }

    private static async Task<WebApplication> StartAsync(bool isGrpc, RequestDelegate answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        var version = isGrpc ? HttpProtocols.Http2 : HttpProtocols.Http1;
        builder.WebHost.UseKestrelCore().ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.Protocols = version));
        var server = builder.Build();
        server.Run(answer);
        await server.StartAsync(TestContext.Current.CancellationToken);
        return server;
    }
}
