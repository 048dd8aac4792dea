using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Http;
using Hyperscale.Det.Shell.Json;

namespace Hyperscale.Det.Shell.Cli.Api;

/// <summary>Sends requests to the gates over HTTP. If one gate does not answer, it tries the next.</summary>
/// <remarks>Every error is a <see cref="CliException"/> with its exit code.</remarks>
internal sealed partial class GateClient : IDisposable
{
    /// <summary>How long a gate may take to answer; a submission waits there for its first
    /// datacenter.</summary>
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(3);

    /// <summary>With HTTPS the certificates are exchanged in this time, too. A busy gate needs longer for
    /// it.</summary>
    private static readonly TimeSpan ConnectSecurelyMax = TimeSpan.FromSeconds(10);

    /// <summary>How long to repeat a request that the cluster cannot serve at the moment.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>How long to repeat a submission that a gate may have accepted. This is longer than a job can
    /// wait for its first datacenter.</summary>
    private static readonly TimeSpan PatienceInDoubt = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly HttpClient _http;
    private readonly TimeSpan _connectMax;
    private readonly IReadOnlyList<Uri> _gates;
    private readonly TimeProvider _time;
    private readonly GateRests _eventRests;
    private int _current;

    /// <param name="trust">Null to trust whom the system trusts.</param>
    /// <param name="token">Is sent with each request; null for none.</param>
    /// <exception cref="CliException">A token cannot have these characters.</exception>
    public GateClient(
        IReadOnlyList<Uri> gates, TimeProvider time, GateTrust? trust = null, string? token = null)
    {
        if (token?.All(c => c is > ' ' and <= '~') == false)
            throw new CliException(
                ExitCode.Usage, "HYPERSCALE_TOKEN: has characters that no token has; copy the token again");
        _connectMax = gates.Any(gate => gate.Scheme == Uri.UriSchemeHttps) ? ConnectSecurelyMax : ConnectMax;
        _http = new HttpClient(new SocketsHttpHandler
        {
            ConnectTimeout = _connectMax,
            AllowAutoRedirect = false,
            UseProxy = false,
            SslOptions = (trust ?? GateTrust.OfSystem).Options(),
        })
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
        if (token is not null)
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        _gates = gates;
        _time = time;
        _eventRests = new GateRests(gates.Count, time);
    }

    /// <param name="job">The job's file.</param>
    /// <param name="target">Replaces <c>${TARGET}</c> in it.</param>
    /// <param name="key">Submitting again with the same key returns the same job.</param>
    public Task<AcceptedJson> SubmitAsync(
        ReadOnlyMemory<byte> job, string? target, IdempotencyKey key, CancellationToken cancellation) =>
        AskAsync(
            () => new HttpRequestMessage(
                HttpMethod.Post,
                target is null ? "v1/jobs" : $"v1/jobs?target={Uri.EscapeDataString(target)}")
            {
                Content = new ReadOnlyMemoryContent(job)
                {
                    Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
                },
                Headers = { { SubmissionKey.Header, key.Text } },
            },
            ApiJson.Compact.AcceptedJson, cancellation, inDoubt: key);

    /// <summary>The full status of a job.</summary>
    /// <param name="isPatient">Whether to try again if no gate can be reached, because the gates answered
    /// before and may be restarting.</param>
    public Task<StatusJson> GetAsync(JobId job, CancellationToken cancellation, bool isPatient = false) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Get, $"v1/jobs/{job}"),
            ApiJson.Compact.StatusJson, cancellation, isPatient);

    /// <summary>What a job waits for, and why.</summary>
    public Task<ExplanationJson> ExplainAsync(JobId job, CancellationToken cancellation) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Get, $"v1/jobs/{job}/explain"),
            ApiJson.Compact.ExplanationJson, cancellation);

    public Task<JobListJson> ListAsync(int limit, CancellationToken cancellation) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Get, $"v1/jobs?limit={limit}"),
            ApiJson.Compact.JobListJson, cancellation);

    /// <summary>Where a job would go, as a gate sees it.</summary>
    public Task<RoutingJson> RouteAsync(ClientRequest.PreviewRoute job, CancellationToken cancellation) =>
        AskAsync(
            () => new HttpRequestMessage(
                HttpMethod.Get,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"v1/routing?count={job.Datacenters.Count}&cores={job.CoresRequired}")
                + Named("prefer", job.Datacenters.Preferred) + Named("only", job.Datacenters.Only)
                + (job.HasSlo ? "&slo=true" : "")),
            ApiJson.Compact.RoutingJson, cancellation);

    /// <summary>The cluster as a gate knows it, with every gate's ledger groups.</summary>
    public Task<ClusterJson> ClusterAsync(CancellationToken cancellation, bool isPatient = false) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Get, "v1/cluster"),
            ApiJson.Compact.ClusterJson, cancellation, isPatient);

    /// <summary>Has a node drain, or work again.</summary>
    public Task<ClusterJson> DrainAsync(NodeId node, bool isDraining, CancellationToken cancellation) =>
        AskAsync(
            () => new HttpRequestMessage(
                isDraining ? HttpMethod.Put : HttpMethod.Delete,
                $"v1/drain?node={Uri.EscapeDataString(node.Name)}"),
            ApiJson.Compact.ClusterJson, cancellation, isPatient: true);

    /// <summary>Cancels a job; one that has ended stays as it is.</summary>
    public Task<StatusJson> CancelAsync(JobId job, CancellationToken cancellation, bool isPatient = false) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Delete, $"v1/jobs/{job}"),
            ApiJson.Compact.StatusJson, cancellation, isPatient);

    /// <summary>Opens a job's events at the current gate. If that gate does not answer, or asked to wait, the
    /// result is null and the next gate becomes the current one.</summary>
    public async Task<HttpResponseMessage?> TryOpenEventsAsync(JobId job, CancellationToken cancellation)
    {
        if (_eventRests.IsResting(_current))
        {
            PassTurn();
            return null;
        }

        var request = new HttpRequestMessage(HttpMethod.Get, $"v1/jobs/{job}/events");
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("text/event-stream"));
        var gate = _gates[_current];
        var attempt = await TryAsync(
            gate, request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        if (attempt.Response is not { } response)
        {
            PassTurn();
            return null;
        }

        if (response.StatusCode == HttpStatusCode.OK) return response;
        using (response)
        {
            if (!IsTransient(response.StatusCode)) throw await RefusalAsync(gate, response, cancellation);
            _eventRests.Note(_current, response.Headers.RetryAfter, Patience);
            PassTurn();
            return null;
        }
    }

    /// <summary>Makes the next gate the current one.</summary>
    public void PassTurn() => _current = (_current + 1) % _gates.Count;

    public void Dispose() => _http.Dispose();

    /// <param name="inDoubt">The key of a submission. If no gate says whether it accepted the job, the error
    /// names the key.</param>
    private async Task<T> AskAsync<T>(
        Func<HttpRequestMessage> request, JsonTypeInfo<T> type, CancellationToken cancellation,
        bool isPatient = false, IdempotencyKey? inDoubt = null)
    {
        var began = _time.GetTimestamp();
        var rests = new GateRests(_gates.Count, _time);
        var reasons = new string[_gates.Count];
        var mayBeDone = false;
        TimeSpan Left() => (mayBeDone && inDoubt is not null ? PatienceInDoubt : Patience)
            - _time.GetElapsedTime(began);
        while (true)
        {
            var isAnybodyThere = isPatient || mayBeDone || rests.IsAnyResting;
            foreach (var at in Turns().Where(at => !rests.IsResting(at)))
            {
                var gate = _gates[at];
                var attempt = await TryAsync(
                    gate, request(), HttpCompletionOption.ResponseContentRead, cancellation);
                if (attempt.Response is not { } response)
                {
                    reasons[at] = $"{Name(gate)}: {attempt.Fault}";
                    mayBeDone |= attempt.MayHaveArrived;
                    continue;
                }

                using (response)
                {
                    isAnybodyThere = true;
                    if (response.IsSuccessStatusCode)
                    {
                        _current = at;
                        return await ReadAsync(gate, response, type, cancellation);
                    }

                    var refusal = await RefusalAsync(gate, response, cancellation);
                    if (!IsTransient(response.StatusCode) || IsLimit(response.StatusCode, refusal))
                        throw refusal;
                    mayBeDone |= response.StatusCode != HttpStatusCode.ServiceUnavailable;
                    reasons[at] = refusal.Message;
                    rests.Note(at, response.Headers.RetryAfter, Left());
                }
            }

            if (!isAnybodyThere || Left() < TimeSpan.Zero)
                throw mayBeDone && inDoubt is { } key ? Unknown(reasons, key) : Unreachable(reasons);
            await Task.Delay(rests.Shortest > Pause ? rests.Shortest : Pause, _time, cancellation);
        }
    }

    private static string Named(string parameter, IReadOnlyList<string> names) => names.Count == 0
        ? ""
        : $"&{parameter}={string.Join(',', names.Select(Uri.EscapeDataString))}";

    /// <summary>A gate's URL without a trailing slash.</summary>
    public static string Name(Uri gate) => gate.GetLeftPart(UriPartial.Path).TrimEnd('/');

    /// <summary>All gates, the current one first.</summary>
    private int[] Turns() => [.. _gates.Select((_, offset) => (_current + offset) % _gates.Count)];

    /// <summary>Sends one request to one gate. <c>MayHaveArrived</c> is false if it could not connect.
    /// </summary>
    /// <param name="until">What must arrive within <see cref="AnswerMax"/>.</param>
    private async Task<Attempt> TryAsync(
        Uri gate, HttpRequestMessage request, HttpCompletionOption until, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(AnswerMax);
        using (request)
        {
            request.RequestUri = new Uri($"{Name(gate)}/{request.RequestUri}");
            try
            {
                var response = await _http.SendAsync(request, until, limit.Token);
                return new Attempt(response, "", true);
            }
            catch (HttpRequestException e)
            {
                var isConnected = e.HttpRequestError is not (HttpRequestError.ConnectionError
                    or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError);
                return new Attempt(null, GateTrust.Describe(e), isConnected);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // HttpClient itself gives up only while it connects, before it sends anything.
                return limit.IsCancellationRequested
                    ? new Attempt(null, $"no answer within {AnswerMax.TotalSeconds:0} s", true)
                    : new Attempt(null, $"no connection within {_connectMax.TotalSeconds:0} s", false);
            }
        }
    }

    private static bool IsTransient(HttpStatusCode status) =>
        status is HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout
            or HttpStatusCode.TooManyRequests or HttpStatusCode.Conflict;

    // A limit of the user's token: the user decides when to try again.
    private static bool IsLimit(HttpStatusCode status, CliException refusal) =>
        status == HttpStatusCode.TooManyRequests && refusal.Code == ExitCode.Usage;

    private static CliException Unreachable(string[] reasons) => new(
        ExitCode.Unreachable, [.. reasons.Select(reason => $"no cluster reachable: {reason}")]);

    private static CliException Unknown(string[] reasons, IdempotencyKey key) => new(
        ExitCode.Unreachable,
        [
            "no gate could say whether the job was accepted; to submit it again without starting it twice, "
            + $"add --idempotency-key '{key}'",
            .. reasons,
        ]);

    private static async Task<T> ReadAsync<T>(
        Uri gate, HttpResponseMessage response, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        try
        {
            await using var body = await response.Content.ReadAsStreamAsync(cancellation);
            return await JsonSerializer.DeserializeAsync(body, type, cancellation)
                ?? throw new JsonException("it is null");
        }
        catch (Exception e) when (e is JsonException or IOException or HttpRequestException)
        {
            throw new CliException(
                ExitCode.Unreachable,
                $"no cluster reachable: {Name(gate)} is not a gate: {e.Message}");
        }
    }

    private static async Task<CliException> RefusalAsync(
        Uri gate, HttpResponseMessage response, CancellationToken cancellation)
    {
        var status = (int)response.StatusCode;
        if (response.Content.Headers.ContentType?.MediaType != ProblemJson.ContentType)
            return new CliException(
                ExitCode.Unreachable,
                $"no cluster reachable: {Name(gate)} is not a gate; it answered with status {status}");
        var problem = await ReadAsync(gate, response, ApiJson.Compact.ProblemJson, cancellation);
        var code = status switch
        {
            >= 400 and < 500 => ExitCode.Usage,
            503 or 504 => ExitCode.Unreachable,
            _ => ExitCode.InternalError,
        };
        return problem.Faults is { Count: > 0 } faults
            ? new CliException(code, [.. faults.Select(fault => $"{fault.Path}: {fault.Message}")])
            : new CliException(code, $"{Name(gate)}: {problem.Detail}");
    }

    private sealed record Attempt(HttpResponseMessage? Response, string Fault, bool MayHaveArrived);
}
