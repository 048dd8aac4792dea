using System.Diagnostics;
using System.IO.Compression;
using System.Net.Http.Headers;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Series;
using OpenTelemetry.Resources;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Sends the series of jobs to the collector that the environment names, by gRPC or HTTP.</summary>
/// <remarks>OpenTelemetry's exporter cannot send histograms that were counted elsewhere.</remarks>
internal sealed class OtlpCollector : IDisposable
{
    private const string Service = "opentelemetry.proto.collector.metrics.v1.MetricsService";
    private const int TriesMax = 4;

    private static readonly Marshaller<byte[]> Bytes = new(message => message, message => message);

    private readonly OtlpSettings _settings;
    private readonly Uri _url;
    private readonly HttpClient _http;
    private readonly GrpcChannel? _channel;

    /// <param name="settings">With an endpoint.</param>
    public OtlpCollector(OtlpSettings settings)
    {
        _settings = settings;
        _url = settings.Endpoint!;
        _http = settings.NewClient();
        if (!settings.IsGrpc) return;
        var options = new GrpcChannelOptions
        {
            HttpClient = _http,
            ThrowOperationCanceledOnCancellation = true,
        };
        _channel = GrpcChannel.ForAddress(_url, options);
    }

    /// <summary>Tries again where the specification of OTLP says so, while the timeout lasts.</summary>
    /// <returns>Why the collector does not have them; null if it has.</returns>
    public async Task<string?> SendAsync(
        IReadOnlyList<LoadSeries> series, WallTime at, CancellationToken cancellation)
    {
        var (message, began) = (OtlpMessage.Of(Resource(), series, at), Stopwatch.GetTimestamp());
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(_settings.Timeout);
        for (var tries = 1; ; tries++)
        {
            var outcome = await TrySendAsync(message, limit.Token);
            if (outcome.Fault is null) return null;
            var backoff = TimeSpan.FromMilliseconds((100 << tries) * (1 + (Random.Shared.NextDouble() / 2)));
            var pause = outcome.WantedPause > backoff ? outcome.WantedPause.Value : backoff;
            var isOutOfTime = Stopwatch.GetElapsedTime(began) + pause >= _settings.Timeout;
            if (tries == TriesMax || !outcome.MayRetry || isOutOfTime)
                return $"{_url.Authority} over {(_settings.IsGrpc ? "gRPC" : "HTTP")}: {outcome.Fault}";
            await Task.Delay(pause, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        _channel?.Dispose();
        _http.Dispose();
    }

    // Without an id of this process, so that a series goes on when another gate leads its job.
    private static IEnumerable<Tag> Resource() => ResourceBuilder.CreateEmpty()
        .AddService(OtlpExport.Service, autoGenerateServiceInstanceId: false)
        .AddEnvironmentVariableDetector().Build().Attributes.Select(one => new Tag(one.Key, one.Value));

    private static byte[] Compressed(byte[] message)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest)) gzip.Write(message);
        return packed.ToArray();
    }

    private async Task<Outcome> TrySendAsync(byte[] message, CancellationToken cancellation)
    {
        try
        {
            return _channel is null
                ? await PostAsync(message, cancellation)
                : await CallAsync(_channel, message, cancellation);
        }
        catch (OperationCanceledException)
        {
            return new Outcome("it did not answer in time");
        }
        catch (InvalidProtocolBufferException)
        {
            return new Outcome("its response is not OTLP");
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return new Outcome(e.Message, MayRetry: true);
        }
    }

    private async Task<Outcome> PostAsync(byte[] message, CancellationToken cancellation)
    {
        using var content = new ByteArrayContent(_settings.IsCompressed ? Compressed(message) : message);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
        if (_settings.IsCompressed) content.Headers.ContentEncoding.Add("gzip");
        using var response = await _http.PostAsync(_url, content, cancellation);
        var answer = await response.Content.ReadAsByteArrayAsync(cancellation);
        if (response.IsSuccessStatusCode) return new Outcome(OtlpMessage.RefusalIn(answer));

        var status = (int)response.StatusCode;
        var retryAfter = response.Headers.RetryAfter;
        var wantedPause = retryAfter?.Delta ?? (retryAfter?.Date - TimeProvider.System.GetUtcNow());
        var mayRetry = status is 429 or 502 or 503 or 504;
        return new Outcome($"it responded with status {status}", mayRetry, wantedPause);
    }

    private async Task<Outcome> CallAsync(GrpcChannel channel, byte[] message, CancellationToken cancellation)
    {
        // A channel ignores the path of its address, but a proxy may route by it.
        var service = $"{_url.AbsolutePath.TrimEnd('/')}/{Service}".TrimStart('/');
        var export = new Method<byte[], byte[]>(MethodType.Unary, service, "Export", Bytes, Bytes);
        var headers = new Metadata();
        if (_settings.IsCompressed) headers.Add("grpc-internal-encoding-request", "gzip");
        var options = new CallOptions(headers, cancellationToken: cancellation);
        try
        {
            using var call = channel.CreateCallInvoker().AsyncUnaryCall(export, host: null, options, message);
            return new Outcome(OtlpMessage.RefusalIn(await call));
        }
        catch (RpcException failure)
        {
            var details = failure.Trailers.GetValueBytes("grpc-status-details-bin") ?? [];
            var wantedPause = OtlpMessage.RetryDelayIn(details);
            var mayRetry = failure.StatusCode is StatusCode.Cancelled or StatusCode.DeadlineExceeded
                or StatusCode.Aborted or StatusCode.OutOfRange or StatusCode.Unavailable
                or StatusCode.DataLoss;
            // A collector that is out of resources says by a delay that it will recover.
            var willRecover = failure.StatusCode == StatusCode.ResourceExhausted && wantedPause is not null;
            var fault = $"gRPC status {(int)failure.StatusCode} {failure.Status.Detail}";
            return new Outcome(fault, mayRetry || willRecover, wantedPause);
        }
    }

    /// <param name="Fault">Null if the collector has taken all values.</param>
    /// <param name="WantedPause">What the collector asks for before the next try.</param>
    private sealed record Outcome(string? Fault, bool MayRetry = false, TimeSpan? WantedPause = null);
}
