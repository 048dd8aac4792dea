using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Who a certificate is for.</summary>
/// <remarks>A node's certificate has the URI <c>hyperscale:CLUSTER/ROLE/NODE</c> among its names.</remarks>
internal static class CertificateNames
{
    private const string Scheme = "hyperscale:";
    private const string AlternativeNames = "2.5.29.17";
    private const string Unit = "2.5.4.11";

    private static readonly Asn1Tag Uri = new(TagClass.ContextSpecific, 6);

    /// <summary>The name that a node's certificate needs.</summary>
    public static string Of(string cluster, NodeRole role, NodeId node) =>
        $"{Scheme}{System.Uri.EscapeDataString(cluster)}/{role.Word()}/{node}";

    /// <summary>Tells an authority from another one of the same name.</summary>
    public static string IdOf(X509Certificate2 authority) => Convert.ToHexStringLower(
        authority.GetCertHash(HashAlgorithmName.SHA256))[..CertificateReport.IdLength];

    public static bool IsWorker(string name) => name.Split('/') is [_, "worker", _, ..];

    public static bool IsGate(string name) => name.Split('/') is [_, "gate", _, ..];

    /// <summary>The datacenter of a joined worker, which is the unit in its subject; else empty.</summary>
    public static string DatacenterOf(X509Certificate2 certificate) =>
        certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .FirstOrDefault(part => !part.HasMultipleElements && part.GetSingleElementType().Value == Unit)
            ?.GetSingleElementValue() ?? "";

    /// <summary>The nodes that a certificate is for.</summary>
    public static IReadOnlyList<string> NodesOf(X509Certificate2 certificate)
    {
        if (certificate.Extensions[AlternativeNames] is not { } extension) return [];
        var found = new List<string>();
        try
        {
            var names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            while (names.HasData)
            {
                if (!names.PeekTag().HasSameClassAndValue(Uri)) names.ReadEncodedValue();
                else if (names.ReadCharacterString(UniversalTagNumber.IA5String, Uri) is var name
                    && name.StartsWith(Scheme, StringComparison.Ordinal))
                    found.Add(name);
            }
        }
        // What cannot be read names nobody.
        catch (AsnContentException)
        {
            return [];
        }

        return found;
    }

    /// <summary>The host names and addresses that a certificate is for.</summary>
    public static IReadOnlyList<string> HostsOf(X509Certificate2 certificate) =>
        certificate.Extensions[AlternativeNames] is X509SubjectAlternativeNameExtension names
            ? [.. names.EnumerateDnsNames(), .. names.EnumerateIPAddresses().Select(ip => ip.ToString())]
            : [];

    /// <summary>Names for a message.</summary>
    public static string List(IReadOnlyList<string> names) =>
        names.Count == 0 ? "nobody" : string.Join(", ", names);
}
