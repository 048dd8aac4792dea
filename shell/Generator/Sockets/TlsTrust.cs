using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>Checks the certificates of servers, once for each name and chain. All loops share it.</summary>
/// <param name="authorities">Null trusts the system's.</param>
internal sealed class TlsTrust(X509Certificate2Collection? authorities, TimeProvider clock)
{
    // A target that shows ever new certificates must not fill the memory.
    private const int KnownMax = 4096;

    private const string ServerUse = "1.3.6.1.5.5.7.3.1";

    // Until when each chain that has passed is valid, by the SHA-256 of its bytes.
    private readonly ConcurrentDictionary<(string Name, string Chain), DateTimeOffset> _known = new();
    private int _checks;

    public DateTimeOffset Now => clock.GetUtcNow();

    /// <summary>How many chains were checked in full.</summary>
    public int Checks => Volatile.Read(ref _checks);

    /// <summary>A name as SNI and certificates have it: in ASCII, and without a dot at its end.</summary>
    public static string PlainName(string name)
    {
        name = name.TrimEnd('.');
        try
        {
            return Ascii.IsValid(name) ? name : new IdnMapping().GetAscii(name);
        }
        // No certificate has such a name.
        catch (ArgumentException)
        {
            return "";
        }
    }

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

    /// <summary>Until when the chain is valid for the name; null if it is not.</summary>
    /// <param name="name">A <see cref="PlainName"/>.</param>
    /// <param name="sent">In DER, the server's own certificate first.</param>
    public DateTimeOffset? Check(string name, byte[][] sent)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var der in sent) hash.AppendData(der);
        var key = (name, Convert.ToBase64String(hash.GetHashAndReset()));
        if (_known.TryGetValue(key, out var known) && Now < known) return known;
        if (CheckInFull(name, sent) is not { } until) return null;
        if (_known.Count >= KnownMax) _known.Clear();
        return _known[key] = until;
    }

    private DateTimeOffset? CheckInFull(string name, byte[][] sent)
    {
        Interlocked.Increment(ref _checks);
        var loaded = new List<X509Certificate2>();
        using var chain = new X509Chain { ChainPolicy = NewPolicy() };
        try
        {
            foreach (var der in sent) loaded.Add(X509CertificateLoader.LoadCertificate(der));
            var own = loaded[0];
            chain.ChainPolicy.ExtraStore.AddRange(loaded.Skip(1).ToArray());
            var isValid = chain.Build(own);
            loaded.AddRange(chain.ChainElements.Select(element => element.Certificate));
            if (!isValid || !own.MatchesHostname(name)) return null;
            return chain.ChainElements.Min(element => element.Certificate.NotAfter.ToUniversalTime());
        }
        // A certificate cannot be read, or the name is no host's.
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
        finally
        {
            foreach (var certificate in loaded) certificate.Dispose();
        }
    }
}
