using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Node.Joining;

/// <summary>The part of a gate that gives certificates to workers with a join token.</summary>
/// <remarks>It remembers nothing, so every gate can renew what another one gave. It reads its files for each
/// request, so a revoked token counts at once.</remarks>
internal sealed class WorkerAdmission
{
    private const int IdLengthMax = 64;
    private const int DatacenterLengthMax = 20;
    private const int HashDigits = 16;

    private readonly NodeSettings _gate;
    private readonly JoinSettings _join;
    private readonly TimeProvider _time;

    private WorkerAdmission(NodeSettings gate, JoinSettings join, TimeProvider time) =>
        (_gate, _join, _time) = (gate, join, time);

    /// <summary>Null if no worker joins at this node.</summary>
    /// <exception cref="ConfigException">The files cannot be used.</exception>
    public static WorkerAdmission? Of(NodeSettings node, TimeProvider time)
    {
        if (node is not { Role: NodeRole.Gate, Join: { } join }) return null;
        var admission = new WorkerAdmission(node, join, time);
        admission.Signer();
        JoinTokensFile.Read(join.Tokens);
        return admission;
    }

    /// <summary>Only certificates, whatever else the file has: everybody may ask for this.</summary>
    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public JoinOffer Offer() => new(Authorities(_gate.Tls!.Authority).ExportCertificatePems());

    /// <summary>The token with this secret, expired or not; null if there is none.</summary>
    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public JoinToken? Find(string secret)
    {
        var hash = Encoding.ASCII.GetBytes(AccessToken.HashOf(secret));
        return JoinTokensFile.Read(_join.Tokens).LastOrDefault(
            token => CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(token.Sha256), hash));
    }

    /// <param name="from">Where the request came from.</param>
    /// <exception cref="ConfigException">The files cannot be used.</exception>
    public Admitted Admit(JoinToken token, JoinRequest request, IPAddress? from = null)
    {
        if (_gate.Topology.Datacenter(token.Datacenter) is null)
            return new Admitted.Refused(
                $"the join token '{token.Name}' is for datacenter '{token.Datacenter}', which is not in the "
                + $"topology of {_gate.Id}");
        if (KeyOf(request.SigningRequest) is not { } key)
            return new Admitted.Malformed("signingRequest is not a signed request for an ECDSA P-256 key");
        var (now, signer, id) = (_time.GetUtcNow(), Signer(), IdOf(token, request.Name, key));
        var name = CertificateNames.Of(_gate.Topology.ClusterId, NodeRole.Worker, id);
        if (token.Expires <= now && !IsRenewal(request, name, now))
            return new Admitted.Refused(
                $"the join token '{token.Name}' expired on "
                + $"{CertificateFaults.Date(token.Expires.UtcDateTime)}; ask the operator for a new one");
        using var certificate = signer.Sign(key, name, HostsOf(from), token.Datacenter, now, _join.ValidFor);
        return new Admitted.Granted(id, new JoinGrant(
            NodeFileOf(id, token.Datacenter), certificate.ExportCertificatePem(), Offer().Authority,
            signer.CertificatePem, (long)(certificate.NotAfter - now).TotalMilliseconds));
    }

    /// <summary>A worker cannot choose its names. Behind a load balancer its request comes from the address
    /// where clients reach the gates, so it does not get that one either.</summary>
    private IReadOnlyList<string> HostsOf(IPAddress? from)
    {
        if (from is null) return [NodeHosts.OfJoined];
        var address = from.IsIPv4MappedToIPv6 ? from.MapToIPv4() : from;
        var file = _gate.Tls!.Certificate;
        var ofGates = CertificateNames.HostsOf(LoadedCertificate.Certificates(TlsTexts.Read(file), file)[0])
            .Concat(_gate.Topology.Gates.Select(gate => $"{_gate.Addresses[gate].Ip}"));
        return IPAddress.IsLoopback(address) || !ofGates.Contains($"{address}")
            ? [NodeHosts.OfJoined, $"{address}"]
            : [NodeHosts.OfJoined];
    }

    private ClusterAuthority Signer()
    {
        var signer = ClusterAuthority.Read(_join.Authority, _join.Key);
        using var own = X509Certificate2.CreateFromPem(signer.CertificatePem);
        return Authorities(_gate.Tls!.Authority).Contains(own)
            ? throw new ConfigException(
                $"{_join.Key} is the key of the cluster's CA, which can make gates and managers. Keep "
                + "it off the nodes; 'hyperscale certs' makes a separate CA for workers")
            : signer;
    }

    private static X509Certificate2Collection Authorities(string file) =>
        LoadedCertificate.Certificates(TlsTexts.Read(file), file);

    /// <summary>The id ends with a hash of the token and the key. So no worker can ask for the id of another
    /// one, and a worker keeps its id when it renews.</summary>
    private static NodeId IdOf(JoinToken token, string name, PublicKey key)
    {
        byte[] proof = [.. Encoding.ASCII.GetBytes(token.Sha256), .. key.ExportSubjectPublicKeyInfo()];
        var hash = Convert.ToHexStringLower(SHA256.HashData(proof))[..HashDigits];
        var datacenter = Plain(token.Datacenter, DatacenterLengthMax);
        var room = IdLengthMax - datacenter.Length - HashDigits - "/-".Length;
        return NodeId.Of($"{datacenter}/{Plain(name, room)}-{hash}");
    }

    private static string Plain(string text, int lengthMax) => string.Concat(
        text.ToLowerInvariant().Take(lengthMax).Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));

    // Loading checks the signature, which proves that the sender has the key.
    private static PublicKey? KeyOf(string signingRequest)
    {
        try
        {
            var request = CertificateRequest.LoadSigningRequestPem(signingRequest, HashAlgorithmName.SHA256);
            using var key = request.PublicKey.GetECDsaPublicKey();
            return key is { KeySize: 256 } ? request.PublicKey : null;
        }
        catch (Exception e) when (e is CryptographicException or NotSupportedException or ArgumentException)
        {
            return null;
        }
    }

    private bool IsRenewal(JoinRequest request, string name, DateTimeOffset now)
    {
        if (request.Certificate is null) return false;
        try
        {
            using var shown = X509Certificate2.CreateFromPem(request.Certificate);
            // While the authority is replaced, the file has the old one too.
            return ClusterAuthority.IsIssuedBy(Authorities(_join.Authority), shown, now)
                && CertificateNames.NodesOf(shown).Contains(name);
        }
        // What cannot be read proves nothing.
        catch (CryptographicException)
        {
            return false;
        }
    }

    private string NodeFileOf(NodeId id, string datacenter)
    {
        var topology = _gate.Topology;
        var file = JsonNode.Parse(_join.WorkerFields)!.AsObject();
        file["clusterId"] = topology.ClusterId;
        file["nodeId"] = id.Name;
        file["role"] = "worker";
        file["datacenter"] = datacenter;
        file["topology"] = new JsonObject
        {
            ["gates"] = Members(topology.Gates),
            ["datacenters"] = new JsonArray(new JsonObject
            {
                ["name"] = datacenter,
                ["managers"] = Members(topology.Datacenter(datacenter)!.Managers),
            }),
            ["ledgerGroups"] = topology.LedgerGroups,
            ["replicasPerGroup"] = topology.ReplicasPerGroup,
        };
        return file.ToJsonString();
    }

    private JsonArray Members(IEnumerable<NodeId> members) => new(
    [
        .. members.Select(id => new JsonObject { ["id"] = id.Name, ["address"] = $"{_gate.Addresses[id]}" }),
    ]);
}

/// <summary>What became of a request to join.</summary>
internal abstract record Admitted
{
    private Admitted() { }

    public sealed record Granted(NodeId Id, JoinGrant Grant) : Admitted;

    public sealed record Refused(string Reason) : Admitted;

    public sealed record Malformed(string Reason) : Admitted;
}
