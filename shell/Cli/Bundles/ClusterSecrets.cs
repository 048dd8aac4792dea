using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Joining;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>The folder that keeps a cluster's authorities, keys and tokens between runs of <c>setup</c>.
/// It makes what is missing. Only an <see cref="AuthorityChange"/> replaces keys.</summary>
internal sealed class ClusterSecrets
{
    private static readonly TimeSpan ValidFor = TimeSpan.FromDays(365);
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(90);

    private readonly string _folder;
    private readonly string _cluster;
    private readonly DateTimeOffset _now;
    private readonly ClusterAuthority _authority;
    private readonly AuthorityStep _step;

    /// <exception cref="ConfigException">The files cannot be used.</exception>
    public ClusterSecrets(string folder, string cluster, DateTimeOffset now)
    {
        (_folder, _cluster, _now) = (folder, cluster, now);
        var change = new AuthorityChange(folder);
        change.Finish();
        _step = change.Step;
        _authority = AuthorityOf("ca", () => ClusterAuthority.New(cluster, now));
        Workers = AuthorityOf("workers", () => ClusterAuthority.NewForWorkers(cluster, now));
        var end = _authority.End < Workers.End ? _authority.End : Workers.End;
        AuthorityEndsSoon = end - now <= RenewBefore ? end : null;
        if (_step == AuthorityStep.UseNew)
            (_authority, Workers) = (change.Read($"{InUse}ca"), change.Read($"{InUse}workers"));
    }

    public ClusterAuthority Workers { get; }

    /// <summary>When the first of the two authorities ends; null if that is far away.</summary>
    public DateTimeOffset? AuthorityEndsSoon { get; }

    /// <summary>It has two authorities while one replaces the other.</summary>
    public string Trusted => WithNext("ca.crt");

    public string TrustedForWorkers => WithNext("workers.crt");

    private string InUse => _step == AuthorityStep.UseNew ? AuthorityChange.Next : "";

    /// <summary>The key of a node, and a certificate for it that fits the cluster file.</summary>
    public (string Certificate, string Key) Of(PlannedNode node, IReadOnlyList<string> clientHosts)
    {
        var pem = Kept($"{InUse}nodes/{node.Name}.key", NewKey);
        using var key = KeyOf(pem, $"{InUse}nodes/{node.Name}.key");
        var name = CertificateNames.Of(_cluster, node.Settings.Role, node.Settings.Id);
        var file = $"{InUse}nodes/{node.Name}.crt";
        var hosts = NodeHosts.Of(node.Settings, clientHosts, node.Host);
        using var fresh = _authority.Sign(new PublicKey(key), name, hosts, null, _now, ValidFor);
        if (!File.Exists(PathOf(file)) || !IsAsGoodAs(fresh, file))
            SecretFile.Write(PathOf(file), fresh.ExportCertificatePem(), isSecret: false, mayReplace: true);
        return (Read(file), pem);
    }

    public string TokenOf(string name) => Kept($"tokens/{name}", AccessToken.NewText);

    public (JoinToken Known, JoinSecret Text) Of(PlannedJoinToken token)
    {
        var file = $"join-tokens/{token.Name}";
        var kept = Kept(file, () => $"{JoinSecret.NewSecret()} {_now.ToUnixTimeSeconds()}");
        if (kept.Split(' ') is not [var secret, var text]
            || !uint.TryParse(text, CultureInfo.InvariantCulture, out var madeAt))
            throw new ConfigException($"{PathOf(file)} is damaged; delete it to get a new token");
        var expires = DateTimeOffset.FromUnixTimeSeconds(madeAt) + token.ValidFor;
        var pinned = LoadedCertificate.Certificates(
            _step == AuthorityStep.None ? _authority.CertificatePem : Trusted, PathOf("ca.crt"));
        return (
            new JoinToken(token.Name, token.Datacenter, AccessToken.HashOf(secret), expires),
            new JoinSecret(JoinSecret.PinOf(pinned), secret));
    }

    /// <summary>Deletes the tokens that the cluster file no longer has, so that a later token of the same
    /// name is a new one.</summary>
    /// <returns>Their names.</returns>
    public IReadOnlyList<string> Revoke(ClusterFile cluster) =>
    [
        .. DeleteBut("tokens", cluster.Tokens.Select(token => token.Name)),
        .. DeleteBut("join-tokens", cluster.JoinTokens.Select(token => token.Name)),
    ];

    private List<string> DeleteBut(string folder, IEnumerable<string> kept)
    {
        if (!Directory.Exists(PathOf(folder))) return [];
        List<string> gone =
            [.. new DirectoryInfo(PathOf(folder)).GetFiles().Select(file => file.Name).Except(kept).Order()];
        foreach (var name in gone) SecretFile.Delete(PathOf($"{folder}/{name}"));
        return gone;
    }

    private bool IsAsGoodAs(X509Certificate2 fresh, string file)
    {
        using var held = LoadedCertificate.Certificates(Read(file), PathOf(file))[0];
        return _authority.HasIssued(held, _now)
            && (held.NotAfter - _now > RenewBefore || held.NotAfter == fresh.NotAfter)
            && held.GetPublicKey().SequenceEqual(fresh.GetPublicKey())
            && CertificateNames.NodesOf(held).SequenceEqual(CertificateNames.NodesOf(fresh))
            && CertificateNames.HostsOf(held).SequenceEqual(CertificateNames.HostsOf(fresh));
    }

    private ClusterAuthority AuthorityOf(string name, Func<ClusterAuthority> make)
    {
        var (file, keyFile) = (PathOf($"{name}.crt"), PathOf($"{name}.key"));
        if (File.Exists(file) != File.Exists(keyFile))
            throw new ConfigException(
                $"{(File.Exists(file) ? keyFile : file)} does not exist; put it back. Without it, the nodes "
                + "would not trust the new certificates");
        if (File.Exists(file)) return ClusterAuthority.Read(file, keyFile);
        var authority = make();
        authority.Write(file, keyFile);
        return authority;
    }

    private static string NewKey()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return key.ExportPkcs8PrivateKeyPem();
    }

    private ECDsa KeyOf(string pem, string file)
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(pem);
            return key;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            key.Dispose();
            throw new ConfigException($"{PathOf(file)} is not an ECDSA key; delete it to get a new one");
        }
    }

    private string Kept(string file, Func<string> make)
    {
        if (!File.Exists(PathOf(file)))
            SecretFile.Write(PathOf(file), make(), isSecret: true, mayReplace: false);
        return Read(file);
    }

    private string WithNext(string file) =>
        _step == AuthorityStep.None ? Read(file) : $"{Read(AuthorityChange.Next + file)}\n{Read(file)}";

    private string Read(string file) => TlsTexts.Read(PathOf(file)).Trim();

    private string PathOf(string file) => Path.Combine(_folder, file);
}
