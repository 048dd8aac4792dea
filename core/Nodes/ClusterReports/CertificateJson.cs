using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.ClusterReports;

/// <summary>The certificate of a node, and whether an operator must act before it ends.</summary>
/// <param name="Problem"><see cref="Ends"/>, <see cref="AuthorityEnds"/>, <see cref="NotRenewed"/> or
/// null.</param>
public sealed record CertificateJson(
    WallTime End, WallTime AuthorityEnd, string Authority, IReadOnlyList<string> Trusts, string? Problem)
{
    public const string Ends = "certificateEnds";
    public const string AuthorityEnds = "authorityEnds";
    public const string NotRenewed = "notRenewed";

    private const long DayMilliseconds = 86_400_000;
    private const int NoticeDays = 14;

    // Replacing an authority takes longer, because every client needs the new one.
    private const int AuthorityNoticeDays = 30;

    public static CertificateJson Of(CertificateReport report) =>
        new(report.End, report.AuthorityEnd, report.Authority, report.Trusts, ProblemOf(report));

    /// <inheritdoc cref="Problem"/>
    public static string? ProblemOf(CertificateReport report)
    {
        var left = Between(report.At, report.End);
        // A new certificate only helps if the authority lasts longer than this one.
        if (left < NoticeDays * DayMilliseconds && report.End < report.AuthorityEnd)
        {
            if (report.Renewed is not { } renewed) return Ends;
            // A joined worker renews while three quarters of the time are left.
            if (left < Between(renewed, report.End) / 3) return NotRenewed;
        }

        var isNear = Between(report.At, report.AuthorityEnd) < AuthorityNoticeDays * DayMilliseconds;
        return isNear ? AuthorityEnds : null;
    }

    /// <summary>The first end among certificates that have a problem, in words.</summary>
    internal static string Until(IEnumerable<CertificateJson> ending)
    {
        var format = TimeFormat.TryParse("yyyy-MM-dd HH:mm 'UTC'");
        Invariant.Holds(format is not null);
        var end = ending.Min(one => one.Problem == AuthorityEnds ? one.AuthorityEnd : one.End);
        return $"valid until {format.Of(end)}";
    }

    // In milliseconds: an authority can last longer than the 292 years of a duration.
    private static long Between(WallTime from, WallTime to) => to.UnixMilliseconds - from.UnixMilliseconds;
}
