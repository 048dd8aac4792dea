using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Until when a chain is valid, or why it is not.</summary>
internal readonly record struct TrustVerdict(DateTimeOffset Until, string? Fault);

/// <summary>Checks the certificates of servers, once for each name and chain. All loops share it.</summary>
/// <param name="authorities">Null trusts the system's. They need not be roots, as with curl.</param>
internal sealed class TlsTrust(X509Certificate2Collection? authorities, TimeProvider clock)
{
    // A target that shows ever new certificates must not fill the memory.
    private const int KnownMax = 4096;

    private const string ServerUse = "1.3.6.1.5.5.7.3.1";

    // Each fetch of a root can hold up the loops for its timeout.
    private const int FetchesMax = 16;

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(5);

    private readonly HashSet<string> _fetchedIssuers = [];

    // Until when each chain that has passed is valid, by the SHA-256 of its bytes.
    private readonly ConcurrentDictionary<(ServerNames Names, string Chain), DateTimeOffset> _known = new();
    private int _checks;

    public DateTimeOffset Now => clock.GetUtcNow();

    /// <summary>How many chains were checked in full.</summary>
    public int Checks => Volatile.Read(ref _checks);

    /// <summary>Reads the system's authorities if it needs them. That takes longer than many
    /// requests.</summary>
    public void LoadRoots()
    {
        if (authorities is not null) return;
        using var store = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        var roots = store.Certificates;
        // The first chain also reads the user's own stores.
        using var chain = new X509Chain { ChainPolicy = NewPolicy() };
        if (roots.Count > 0) _ = chain.Build(roots[0]);
        foreach (var root in roots) root.Dispose();
    }

    public X509ChainPolicy NewPolicy()
    {
        // A certificate that the server does not send is not fetched: the loop would stand still meanwhile.
        var policy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
            VerificationTime = Now.LocalDateTime,
            VerificationTimeIgnored = false,
        };
        policy.ApplicationPolicy.Add(new Oid(ServerUse));
        if (authorities is null) return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    /// <param name="sent">In DER, the server's own certificate first.</param>
    public TrustVerdict Check(ServerNames names, byte[][] sent)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var der in sent) hash.AppendData(der);
        var key = (names, Convert.ToBase64String(hash.GetHashAndReset()));
        if (_known.TryGetValue(key, out var known) && Now < known) return new(known, null);
        var verdict = CheckInFull(names, sent);
        if (OperatingSystem.IsWindows() && authorities is null && verdict.Fault == TlsErrors.UnknownAuthority)
        {
            // A lone certificate, such as that of the warm-up, leads to no public root.
            if (!sent[^1].AsSpan().SequenceEqual(sent[0])) FetchRoot(sent[^1]);
            verdict = CheckInFull(names, sent);
        }

        if (verdict.Fault is not null) return verdict;
        if (_known.Count >= KnownMax) _known.Clear();
        _known[key] = verdict.Until;
        return verdict;
    }

    private static bool HasName(X509Certificate2 certificate, string name) =>
        Uri.CheckHostName(name) != UriHostNameType.Unknown && certificate.MatchesHostname(name);

    /// <summary>Windows installs most public roots on their first use, but only for a chain that may
    /// download. It keeps the root, so only a machine's first connection waits.</summary>
    /// <param name="last">The last certificate of a chain without a trusted root, in DER.</param>
    private void FetchRoot(byte[] last)
    {
        using var certificate = X509CertificateLoader.LoadCertificate(last);
        // Other loops wait here, or they would count errors until the root has come.
        lock (_fetchedIssuers)
        {
            if (_fetchedIssuers.Count == FetchesMax || !_fetchedIssuers.Add(certificate.Issuer)) return;
            using var chain = new X509Chain { ChainPolicy = NewPolicy() };
            chain.ChainPolicy.DisableCertificateDownloads = false;
            chain.ChainPolicy.UrlRetrievalTimeout = FetchTimeout;
            _ = chain.Build(certificate);
            foreach (var element in chain.ChainElements) element.Certificate.Dispose();
        }
    }

    private TrustVerdict CheckInFull(ServerNames names, byte[][] sent)
    {
        Interlocked.Increment(ref _checks);
        if (sent.Length == 0) return new(default, TlsErrors.InvalidCertificate);
        var loaded = new List<X509Certificate2>();
        using var chain = new X509Chain { ChainPolicy = NewPolicy() };
        try
        {
            foreach (var der in sent) loaded.Add(X509CertificateLoader.LoadCertificate(der));
            var own = loaded[0];
            chain.ChainPolicy.ExtraStore.AddRange(loaded.Skip(1).ToArray());
            var isValid = chain.Build(own);
            var path = chain.ChainElements.ToList();
            loaded.AddRange(path.Select(element => element.Certificate));
            var fault = isValid ? null : FaultOf(chain, path);
            if (fault is null && !HasName(own, names.Asked) && !HasName(own, names.Other))
                fault = TlsErrors.WrongName;
            return fault is null
                ? new(path.Min(element => element.Certificate.NotAfter.ToUniversalTime()), null)
                : new(default, fault);
        }
        // A certificate cannot be read.
        catch (CryptographicException)
        {
            return new(default, TlsErrors.InvalidCertificate);
        }
        finally
        {
            foreach (var certificate in loaded) certificate.Dispose();
        }
    }

    // .NET wants a root. What lies beyond the first trusted certificate is cut off the path here.
    private string? FaultOf(X509Chain chain, List<X509ChainElement> path)
    {
        const X509ChainStatusFlags Rootless =
            X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;
        var trusted = path.FindIndex(element => authorities?.Any(
            one => one.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)) == true);
        if (trusted >= 0) path.RemoveRange(trusted + 1, path.Count - trusted - 1);
        var faults = (trusted < 0 ? chain.ChainStatus : path.SelectMany(one => one.ChainElementStatus))
            .Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        if (trusted < 0 && (faults & Rootless) != 0) return TlsErrors.UnknownAuthority;
        if (trusted >= 0 && (faults & ~Rootless) == 0) return null;
        if (faults.HasFlag(X509ChainStatusFlags.NotTimeValid))
        {
            return path.Exists(one => one.Certificate.NotBefore.ToUniversalTime() > Now)
                ? TlsErrors.NotYetValid
                : TlsErrors.Expired;
        }

        return (faults & ~Rootless) == X509ChainStatusFlags.NotValidForUsage
            ? TlsErrors.NotForServers
            : TlsErrors.InvalidCertificate;
    }
}
