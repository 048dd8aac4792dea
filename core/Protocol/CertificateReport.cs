using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>The certificate that a node uses, and the authorities that it trusts, for operators.</summary>
/// <param name="At">The node's clock when it looked. A report that arrives late is judged by it.</param>
/// <param name="AuthorityEnd">The first end of an authority that the node needs.</param>
/// <param name="Authority">Identifies the root of the node's certificate.</param>
[Encoded]
public sealed partial record CertificateReport(
    [Field(1, Max = CertificateReport.TimeMax)] WallTime At,
    [Field(2, Max = CertificateReport.TimeMax)] WallTime End,
    [Field(3, Max = CertificateReport.TimeMax)] WallTime AuthorityEnd,
    [Field(4, Max = CertificateReport.IdLength)] string Authority)
{
    /// <summary>An authority is identified by this many digits of its SHA-256.</summary>
    public const int IdLength = 8;

    public const int TrustsMax = 8;

    /// <summary>The end of the year 9999. No certificate can have a later time.</summary>
    public const long TimeMax = 253_402_300_800_000;

    [Field(5, CountMax = TrustsMax, Max = IdLength, IsClipped = true)]
    public IReadOnlyList<string> Trusts { get; init; } = [];

    /// <summary>When a joined worker got the certificate; null for a node that does not renew its
    /// own.</summary>
    [Field(6, Max = TimeMax)]
    public WallTime? Renewed { get; init; }
}
