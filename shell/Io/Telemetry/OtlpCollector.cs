using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Sends the series of jobs to the collector that the environment names, by gRPC or HTTP.</summary>
/// <param name="variable">Gives the variables of the environment.</param>
internal sealed class OtlpCollector(Func<string, string?>? variable = null) : IDisposable
{
    private const string Service = "opentelemetry.proto.collector.metrics.v1.MetricsService/Export";
    private const int GrpcHeadBytes = 5;
    private const int AnswerBytesMax = 64 * 1024;

    private HttpClient? _http;

    private bool IsGrpc => Setting("PROTOCOL") is not "http/protobuf";

    private string Url => !IsGrpc && Own("ENDPOINT") is { } whole
        ? whole
        : $"{Setting("ENDPOINT")?.TrimEnd('/')}/{(IsGrpc ? Service : "v1/metrics")}";

    /// <returns>Why the collector does not have them; null if it has.</returns>
    public async Task<string?> SendAsync(
        IReadOnlyList<LoadSeries> series, WallTime at, CancellationToken cancellation)
    {
        if (!Uri.TryCreate(Url, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            return "OTEL_EXPORTER_OTLP_ENDPOINT is not a URL; use one such as http://collector:4317";
        var fault = await TrySendAsync(url, OtlpMessage.Of(Resource(), series, at), cancellation);
        return fault is null ? null : $"{url.Authority} over {(IsGrpc ? "gRPC" : "HTTP")}: {fault}";
    }

    public void Dispose() => _http?.Dispose();

    // Without an id of this process, so that a series goes on when another gate leads its job.
    private static IEnumerable<Tag> Resource() => ResourceBuilder.CreateEmpty()
        .AddService(OtlpExport.Service, autoGenerateServiceInstanceId: false)
        .AddEnvironmentVariableDetector().Build().Attributes.Select(one => new Tag(one.Key, one.Value));

    private static string? GrpcField(HttpResponseMessage response, string name) =>
        response.TrailingHeaders.TryGetValues(name, out var values)
        || response.Headers.TryGetValues(name, out values)
            ? Uri.UnescapeDataString(values.First())
            : null;

    private async Task<string?> TrySendAsync(Uri url, byte[] message, CancellationToken cancellation)
    {
        try
        {
            // The library's client has the timeout and the certificates that the environment names.
            _http ??= new OtlpExporterOptions().HttpClientFactory();
            using var request = RequestOf(url, message);
            using var response = await _http.SendAsync(request, cancellation);
            if (!response.IsSuccessStatusCode) return $"it responded with status {(int)response.StatusCode}";
            if (IsGrpc && GrpcField(response, "grpc-status") is not "0" and var status)
                return $"it responded with the gRPC status {status} {GrpcField(response, "grpc-message")}";
            var answer = await response.Content.ReadAsByteArrayAsync(cancellation);
            return OtlpMessage.RefusalIn([.. answer.Skip(IsGrpc ? GrpcHeadBytes : 0).Take(AnswerBytesMax)]);
        }
        catch (OperationCanceledException)
        {
            return "it did not answer in time";
        }
        catch (InvalidProtocolBufferException)
        {
            return "its response is not OTLP";
        }
        catch (Exception e) when (e is HttpRequestException or IOException or FormatException
            or InvalidOperationException or System.Security.Cryptography.CryptographicException)
        {
            return e.Message;
        }
    }

    private HttpRequestMessage RequestOf(Uri url, byte[] message)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, url);
        if (IsGrpc)
        {
            (request.Version, request.VersionPolicy) =
                (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            request.Headers.TE.ParseAdd("trailers");
            message = [.. new byte[GrpcHeadBytes], .. message];
            BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), message.Length - GrpcHeadBytes);
        }

        request.Content = new ByteArrayContent(message);
        request.Content.Headers.ContentType =
            new MediaTypeHeaderValue(IsGrpc ? "application/grpc" : "application/x-protobuf");
        foreach (var header in Setting("HEADERS")?.Split(',') ?? [])
            if (header.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var value])
                request.Headers.TryAddWithoutValidation(name, Uri.UnescapeDataString(value));
        return request;
    }

    private string? Setting(string name) => Own(name) ?? ValueOf($"OTEL_EXPORTER_OTLP_{name}");

    private string? Own(string name) => ValueOf($"OTEL_EXPORTER_OTLP_METRICS_{name}");

    private string? ValueOf(string name) =>
        (variable ?? Environment.GetEnvironmentVariable)(name)?.Trim() is [_, ..] value ? value : null;
}
