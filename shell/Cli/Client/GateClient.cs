using System.Net.Http.Headers;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Sends requests to the gates over HTTP. <see cref="GateTries"/> decides which gate, and
/// when.</summary>
/// <remarks>Every error is a <see cref="CliException"/> with its exit code.</remarks>
internal sealed partial class GateClient : IDisposable
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(3);

    /// <summary>With HTTPS the certificates are exchanged in this time, too. A busy gate needs longer for
    /// it.</summary>
    private static readonly TimeSpan ConnectSecurelyMax = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http;
    private readonly TimeSpan _connectMax;
    private readonly IReadOnlyList<Uri> _gates;
    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly Rng _rng = new((ulong)Random.Shared.NextInt64());

    // The gate that answered last. The next request begins there.
    private int _current;

    /// <param name="trust">Null to trust whom the system trusts.</param>
    /// <param name="token">Is sent with each request; null for none.</param>
    /// <exception cref="CliException">A token cannot have these characters, or others could read it.
    /// </exception>
    public GateClient(
        IReadOnlyList<Uri> gates, TimeProvider time, GateTrust? trust = null, string? token = null)
    {
        if (token?.All(c => c is > ' ' and <= '~') == false)
            throw new CliException(
                ExitCode.Usage, "HYPERSCALE_TOKEN: has characters that no token has; copy the token again");
        if (token is not null) RefusePlainGates(gates);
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
        _began = time.GetTimestamp();
    }

    public GateSecrets Secrets { get; init; } = GateSecrets.OfUser();

    public ClientWords Words { get; set; } = ClientWords.CommandLine;

    private Instant Now => new(_time.GetElapsedTime(_began).Ticks * TimeSpan.NanosecondsPerTick);

    /// <param name="job">The job's file.</param>
    /// <param name="target">Replaces <c>${TARGET}</c> in it.</param>
    /// <param name="key">Submitting again with the same key returns the same job.</param>
    public Task<AcceptedJson> SubmitAsync(
        ReadOnlyMemory<byte> job, string? target, IdempotencyKey key, SubmissionMarks marks,
        CancellationToken cancellation) =>
        AskAsync(
            () =>
            {
                var request = Posting("v1/jobs", job, target);
                request.Headers.Add(SubmissionKey.Header, key.Text);
                marks.AddTo(request);
                return request;
            },
            ApiJson.Compact.AcceptedJson,
            NewTries(RequestEffect.RepeatableChange, TryLimits.OfSubmitting, isPatient: false),
            "no gate could say whether the job was accepted; to submit it again without starting it twice, "
            + Words.GiveKey(key.Text),
            cancellation);

    /// <summary>The full status of a job.</summary>
    /// <param name="isPatient">Whether to try again if no gate can be reached, because the gates answered
    /// before and may be restarting.</param>
    public Task<StatusJson> GetAsync(JobId job, CancellationToken cancellation, bool isPatient = false) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Get, $"v1/jobs/{job}"),
            ApiJson.Compact.StatusJson, cancellation, isPatient);

    public Task<SeriesJson> SeriesAsync(JobId job, CancellationToken cancellation) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Get, $"v1/jobs/{job}/series"),
            ApiJson.Compact.SeriesJson, cancellation);

    /// <summary>What a job waits for, and why.</summary>
    public Task<ExplanationJson> ExplainAsync(
        JobId job, CancellationToken cancellation, bool isPatient = false) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Get, $"v1/jobs/{job}/explain"),
            ApiJson.Compact.ExplanationJson, cancellation, isPatient: isPatient);

    public Task<JobListJson> ListAsync(int limit, CancellationToken cancellation) =>
        ListAsync(limit, filter: null, cancellation);

    public Task<JobListJson> ListAsync(int limit, JobFilter? filter, CancellationToken cancellation) =>
        AskAsync(
            () => new HttpRequestMessage(
                HttpMethod.Get, $"v1/jobs?limit={limit}{JobFilterText.QueryOf(filter)}"),
            ApiJson.Compact.JobListJson, cancellation);

    /// <summary>Where a submission of this job file would go.</summary>
    public Task<RoutingJson> RouteAsync(
        ReadOnlyMemory<byte> job, string? target, CancellationToken cancellation) =>
        AskAsync(() => Posting("v1/routing", job, target), ApiJson.Compact.RoutingJson, cancellation);

    /// <summary>Begins or ends a trouble in a cluster of <c>dev</c>.</summary>
    public Task<TroublesJson> TroubleAsync(HttpMethod method, string query, CancellationToken cancellation) =>
        AskAsync(() => new(method, $"v1/troubles?{query}"), ApiJson.Compact.TroublesJson, cancellation);

    /// <summary>The live page of a job, at the gate that answered last.</summary>
    public string PageOf(JobId job) => Secrets.Find(_gates[_current]) is { } secret
        ? $"{Name(_gates[_current])}/#/jobs/{job}?token={secret}"
        : $"{Name(_gates[_current])}/#/jobs/{job}";

    /// <summary>Where a job of this size would go, whatever its target.</summary>
    public Task<RoutingJson> RouteAsync(ClientRequest.PreviewRoute job, CancellationToken cancellation) =>
        AskAsync(() => new(HttpMethod.Get, RouteQuery.Of(job)), ApiJson.Compact.RoutingJson, cancellation);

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

    /// <summary>Says that the earlier hosts of a rebuilt datacenter are off.</summary>
    public Task<ClusterJson> DismissAsync(string datacenter, CancellationToken cancellation) => AskAsync(
        () => new HttpRequestMessage(
            HttpMethod.Put, $"v1/dismiss?datacenter={Uri.EscapeDataString(datacenter)}"),
        ApiJson.Compact.ClusterJson, cancellation, isPatient: true);

    /// <summary>Cancels a job; one that has ended stays as it is.</summary>
    public Task<StatusJson> CancelAsync(JobId job, CancellationToken cancellation, bool isPatient = false) =>
        AskAsync(
            () => new HttpRequestMessage(HttpMethod.Delete, $"v1/jobs/{job}"),
            ApiJson.Compact.StatusJson,
            NewTries(RequestEffect.RepeatableChange, TryLimits.OfCommands, isPatient),
            CancellationDoubt(job),
            cancellation);

    /// <summary>Cancels all open jobs that match, and waits until their load has stopped.</summary>
    public Task<CancelledJobsJson> CancelAsync(JobFilter filter, CancellationToken cancellation) => AskAsync(
        () => new HttpRequestMessage(HttpMethod.Delete, $"v1/jobs?all=true{JobFilterText.QueryOf(filter)}"),
        ApiJson.Compact.CancelledJobsJson,
        NewTries(RequestEffect.RepeatableChange, TryLimits.OfCommands, isPatient: false),
        "no gate could say whether the jobs were cancelled; run the command again",
        cancellation);

    /// <summary>Lets a held job run.</summary>
    public Task<StatusJson> ResumeAsync(JobId job, CancellationToken cancellation) => AskAsync(
        () => new HttpRequestMessage(HttpMethod.Delete, $"v1/jobs/{job}/hold"),
        ApiJson.Compact.StatusJson,
        NewTries(RequestEffect.RepeatableChange, TryLimits.OfCommands, isPatient: false),
        $"no gate could say whether job {job} was resumed; to be sure, run 'hyperscale resume {job}' again",
        cancellation);

    /// <summary>What a user is told if a job may or may not have been cancelled.</summary>
    public static string CancellationDoubt(JobId job) =>
        $"no gate could say whether job {job} was cancelled; to be sure, run 'hyperscale cancel {job}' "
        + "with the same gates";

    public void Dispose() => _http.Dispose();

    // A gate can refuse plain HTTP only after the token has crossed the network.
    private static void RefusePlainGates(IReadOnlyList<Uri> gates)
    {
        var plain = gates.FirstOrDefault(gate => gate.Scheme == Uri.UriSchemeHttp && !gate.IsLoopback);
        if (plain is null || SecurityWord.IsOpenInEnvironment()) return;

        throw new CliException(
            ExitCode.Usage,
            $"{Name(plain)}: would show your token to others; use https://. If the gate has no TLS, set "
            + $"{SecurityWord.Variable}={SecurityWord.Open}");
    }

    private static HttpRequestMessage Posting(string path, ReadOnlyMemory<byte> job, string? target) =>
        new(HttpMethod.Post, target is null ? path : $"{path}?target={Uri.EscapeDataString(target)}")
        {
            Content = new ReadOnlyMemoryContent(job)
            {
                Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
            },
        };

    /// <summary>A gate's URL without a trailing slash.</summary>
    public static string Name(Uri gate) => gate.GetLeftPart(UriPartial.Path).TrimEnd('/');
}
