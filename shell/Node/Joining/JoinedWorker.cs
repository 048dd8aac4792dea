using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Io.Transport;

namespace Hyperscale.Det.Shell.Node.Joining;

/// <summary>What a worker needs to join.</summary>
/// <param name="Name">The readable part of its id.</param>
/// <param name="Fields">The fields of its node file that its own host decides, such as <c>cores</c>.</param>
internal sealed record JoinWish(IReadOnlyList<Uri> Gates, JoinSecret Token, string Name, JsonObject Fields);

/// <summary>The key and the certificate of a worker that joins with a token. Both stay in memory.</summary>
internal sealed class JoinedWorker
{
    private const string Certificate = "from the gates";
    private const string Key = "the worker's key";
    private const string Authority = "the cluster's CA";
    private const string WorkerAuthority = "the CA for workers";

    // Renewing after a quarter of the time leaves three quarters for gates that are out of reach.
    private const int RenewalsInLife = 4;
    private const int RetriesInLife = 20;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan JoinWithin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan JoinPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RenewPauseMax = TimeSpan.FromDays(1);

    private readonly JoinWish _wish;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly string _key;
    private readonly string _signingRequest;
    private readonly ConcurrentDictionary<NodeId, PeerAddress> _addresses = [];
    private volatile JoinGrant? _grant;

    private JoinedWorker(JoinWish wish, TimeProvider time, ILogger logger)
    {
        (_wish, _time, _logger) = (wish, time, logger);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _key = key.ExportPkcs8PrivateKeyPem();
        _signingRequest =
            new CertificateRequest("CN=worker", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
    }

    /// <summary>What a node file would say.</summary>
    public NodeSettings Settings { get; private set; } = null!;

    private TimeSpan Life => TimeSpan.FromMilliseconds(_grant!.ValidForMs);

    /// <summary>Joins. It waits up to a minute for gates that are not up yet.</summary>
    /// <exception cref="JoinException">No gate gave a certificate.</exception>
    /// <exception cref="ConfigException">This worker cannot use what the gate gave.</exception>
    public static async Task<JoinedWorker> JoinAsync(
        JoinWish wish, TimeProvider time, ILogger logger, CancellationToken cancellation)
    {
        var worker = new JoinedWorker(wish, time, logger);
        var started = time.GetTimestamp();
        while (worker._grant is null)
        {
            try
            {
                worker._grant = await worker.AskAsync(cancellation);
            }
            catch (JoinException e) when (!e.IsRefusal && time.GetElapsedTime(started) < JoinWithin)
            {
                JoinLog.NotJoined(logger, e.Message);
                await Task.Delay(JoinPause, time, cancellation);
            }
        }

        var settings = worker.SettingsOf(worker._grant);
        foreach (var (peer, address) in settings.Addresses) worker._addresses[peer] = address;
        worker.Settings = settings with { Addresses = worker._addresses };
        return worker;
    }

    /// <summary>Renews the certificate until cancelled, and follows the managers to new addresses.</summary>
    /// <exception cref="JoinException">The certificate has expired, or the managers are other ones.
    /// </exception>
    public async Task RenewAsync(Func<(int Unreachable, bool HasLease)> look, CancellationToken cancellation)
    {
        var questions = new AddressQuestions(new Rng((ulong)Random.Shared.NextInt64()));
        var started = _time.GetTimestamp();
        for (var renewAt = Shorter(Life / RenewalsInLife, RenewPauseMax); ;)
        {
            await Task.Delay(LookInterval, _time, cancellation);
            var (now, (unreachable, hasLease)) = (_time.GetElapsedTime(started), look());
            if (!questions.TakeDue(unreachable, hasLease, Instant.Zero + now.ToDuration()) && now < renewAt)
                continue;
            var isRenewed = await TryRenewAsync(cancellation);
            renewAt = _time.GetElapsedTime(started) + (isRenewed
                ? Shorter(Life / RenewalsInLife, RenewPauseMax)
                : Shorter(Life / RetriesInLife, RetryPauseMax));
            if (isRenewed) Follow(SettingsOf(_grant!), hasLease);
        }
    }

    private void Follow(NodeSettings told, bool hasLease)
    {
        AddressWatch.Follow(_addresses, told, _logger);
        if (!hasLease && !told.Addresses.Keys.All(_addresses.ContainsKey))
            throw new JoinException(
                $"{Settings.Datacenter} has other managers now; start the worker again", isRefusal: false);
    }

    private async Task<bool> TryRenewAsync(CancellationToken cancellation)
    {
        using var held = X509Certificate2.CreateFromPem(_grant!.Certificate);
        try
        {
            _grant = await AskAsync(cancellation);
            return true;
        }
        catch (JoinException e) when (_time.GetUtcNow() < held.NotAfter)
        {
            JoinLog.NotRenewed(_logger, Settings.Id, CertificateFaults.Date(held.NotAfter), e.Message);
            return false;
        }
        catch (JoinException e)
        {
            throw new JoinException($"the worker's certificate has expired: {e.Message}", e.IsRefusal);
        }
    }

    /// <summary>Asks one gate after the other. A gate may not have a new token yet, so a refusal does not
    /// end the round.</summary>
    private async Task<JoinGrant> AskAsync(CancellationToken cancellation)
    {
        var request = new JoinRequest(_wish.Name, _signingRequest, _grant?.Certificate);
        var misses = new List<(Uri Gate, JoinException Fault)>();
        foreach (var gate in _wish.Gates)
        {
            try
            {
                return await JoinClient.AskAsync(gate, _wish.Token, _grant?.Authority, request, cancellation);
            }
            catch (JoinException e)
            {
                misses.Add((gate, e));
            }
        }

        throw new JoinException(
            string.Join("; ", misses.Select(miss => $"{miss.Gate.Authority}: {miss.Fault.Message}")),
            misses.All(miss => miss.Fault.IsRefusal));
    }

    private NodeSettings SettingsOf(JoinGrant grant)
    {
        var file = JsonNode.Parse(grant.NodeFile)!.AsObject();
        foreach (var (name, value) in _wish.Fields) file[name] = value?.DeepClone();
        var settings = NodeSettingsReader.Parse(
            Encoding.UTF8.GetBytes(file.ToJsonString()), "the node file from the gate", "/",
            GivenSettings.OfProcess());
        return settings with
        {
            Tls = new TlsFiles(Certificate, Key, Authority)
            {
                Workers = new WorkerAuthorityFile(WorkerAuthority, settings.Datacenter),
                InMemory = TextOf,
            },
        };
    }

    private string TextOf(string name) => name switch
    {
        Certificate => _grant!.Certificate,
        Authority => _grant!.Authority,
        WorkerAuthority => _grant!.WorkerAuthority,
        _ => _key,
    };

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
