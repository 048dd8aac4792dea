using System.Buffers.Binary;
using System.Diagnostics;
using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Series;
using OpenTelemetry.Resources;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Sends the series of jobs to the collector that the environment names, by gRPC or HTTP.</summary>
/// <remarks>The library cannot send histograms that were counted elsewhere.</remarks>
/// <param name="settings">With an endpoint.</param>
internal sealed class OtlpCollector(OtlpSettings settings) : IDisposable
{
    private const string Service = "opentelemetry.proto.collector.metrics.v1.MetricsService/Export";
    private const int GrpcHeadBytes = 5;
    private const int AnswerBytesMax = 64 * 1024;
    private const int TriesMax = 4;

    private readonly HttpClient _http = settings.NewClient();

    private bool IsGrpc => settings.IsGrpc;

    /// <summary>Tries again where the specification of OTLP says so, while the timeout lasts.</summary>
    /// <returns>Why the collector does not have them; null if it has.</returns>
    public async Task<string?> SendAsync(
        IReadOnlyList<LoadSeries> series, WallTime at, CancellationToken cancellation)
    {
        var url = IsGrpc ? new Uri($"{settings.Endpoint}".TrimEnd('/') + $"/{Service}") : settings.Endpoint!;
        var (message, began) = (OtlpMessage.Of(Resource(), series, at), Stopwatch.GetTimestamp());
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(settings.Timeout);
        for (var tries = 1; ; tries++)
        {
            var backoff = TimeSpan.FromMilliseconds((100 << tries) * (1 + (Random.Shared.NextDouble() / 2)));
            var (fault, pause) = await TrySendAsync(url, message, backoff, limit.Token);
            if (fault is null) return null;
            if (tries == TriesMax || pause is null
                || Stopwatch.GetElapsedTime(began) + pause >= settings.Timeout)
                return $"{url.Authority} over {(IsGrpc ? "gRPC" : "HTTP")}: {fault}";
            await Task.Delay(pause.Value, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => _http.Dispose();

    // Without an id of this process, so that a series goes on when another gate leads its job.
    private static IEnumerable<Tag> Resource() => ResourceBuilder.CreateEmpty()
        .AddService(OtlpExport.Service, autoGenerateServiceInstanceId: false)
        .AddEnvironmentVariableDetector().Build().Attributes.Select(one => new Tag(one.Key, one.Value));

    private static string? GrpcField(HttpResponseMessage response, string name) =>
        response.TrailingHeaders.TryGetValues(name, out var values)
        || response.Headers.TryGetValues(name, out values)
            ? Uri.UnescapeDataString(values.First())
            : null;

    private static TimeSpan? PauseOf(HttpResponseMessage response, TimeSpan backoff)
    {
        if ((int)response.StatusCode is not (429 or 502 or 503 or 504)) return null;
        var header = response.Headers.RetryAfter;
        var wanted = header?.Delta ?? (header?.Date - TimeProvider.System.GetUtcNow());
        return wanted > backoff ? wanted : backoff;
    }

    // A collector that is out of resources says by a delay that it will recover.
    private static TimeSpan? PauseOfGrpc(HttpResponseMessage response, string? status, TimeSpan backoff)
    {
        var details = GrpcField(response, "grpc-status-details-bin") ?? "";
        var wanted = OtlpMessage.RetryDelayIn(
            Convert.FromBase64String(details.PadRight((details.Length + 3) / 4 * 4, '=')));
        if (!(status is "1" or "4" or "10" or "11" or "14" or "15" || (status == "8" && wanted is not null)))
            return null;
        return wanted > backoff ? wanted : backoff;
    }

    private static byte[] Compressed(byte[] message)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest)) gzip.Write(message);
        return packed.ToArray();
    }

    /// <returns>The pause before the next try is null if none may follow.</returns>
    private async Task<(string? Fault, TimeSpan? Pause)> TrySendAsync(
        Uri url, byte[] message, TimeSpan backoff, CancellationToken cancellation)
    {
        try
        {
            using var request = RequestOf(url, settings.IsCompressed ? Compressed(message) : message);
            using var response = await _http.SendAsync(request, cancellation);
            if (!response.IsSuccessStatusCode)
                return ($"it responded with status {(int)response.StatusCode}", PauseOf(response, backoff));
            if (IsGrpc && GrpcField(response, "grpc-status") is not "0" and var status)
                return (
                    $"it responded with the gRPC status {status} {GrpcField(response, "grpc-message")}",
                    PauseOfGrpc(response, status, backoff));
            var answer = await response.Content.ReadAsByteArrayAsync(cancellation);
            return (OtlpMessage.RefusalIn(MessageIn(answer)), null);
        }
        catch (OperationCanceledException)
        {
            return ("it did not answer in time", null);
        }
        catch (Exception e)
            when (e is InvalidProtocolBufferException or FormatException or InvalidDataException)
        {
            return ("its response is not OTLP", null);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return (e.Message, backoff);
        }
    }

    // A server of gRPC answers a compressed message with a compressed one.
    private byte[] MessageIn(byte[] answer)
    {
        using var body = new MemoryStream([.. answer.Skip(IsGrpc ? GrpcHeadBytes : 0)]);
        using var reader = new BinaryReader(
            IsGrpc && answer is [1, ..] ? new GZipStream(body, CompressionMode.Decompress) : body);
        return reader.ReadBytes(AnswerBytesMax);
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
            message[0] = (byte)(settings.IsCompressed ? 1 : 0);
            if (settings.IsCompressed) request.Headers.Add("grpc-encoding", "gzip");
        }

        request.Content = new ByteArrayContent(message);
        request.Content.Headers.ContentType =
            new MediaTypeHeaderValue(IsGrpc ? "application/grpc" : "application/x-protobuf");
        if (settings.IsCompressed && !IsGrpc) request.Content.Headers.ContentEncoding.Add("gzip");
        return request;
    }
}
