using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>Gives nodes certificates that end soon or late, and replaces them once.</summary>
/// <remarks>Only plans with one fault have them, because only there an operator watches.</remarks>
internal static class SimCertificates
{
    private static readonly Duration Day = Duration.FromMinutes(24 * 60);
    private static readonly Instant ReplacedAt = Instant.Zero + Duration.FromSeconds(22);
    private static readonly WallTime Start = new(1_800_000_000_000);

    /// <summary>What the host finds now, and the problem that it was made to have.</summary>
    public static (CertificateReport? Report, string? Problem) Of(World world, SimHost host)
    {
        if (SingleFault.Of(world.Plan) is null) return default;
        var rng = Rng.Stream(world.Plan.Seed, "certificate", host.Id.Name, world.Now < ReplacedAt ? 0UL : 1);
        var now = Start + (world.Now - Instant.Zero);
        var good = new CertificateReport(
            now, now + rng.Between(Day * 14, Day * 30), now + rng.Between(Day * 30, Day * 3650), "root");
        var (life, soon) = (rng.Between(Duration.FromSeconds(10), Day * 10), rng.Between(Day * -1, Day * 13));
        return rng.Below(host.Place.Role == NodeRole.Worker ? 6 : 4) switch
        {
            0 => (good with { End = now + soon }, CertificateJson.Ends),
            1 => (good with { End = now + soon, AuthorityEnd = now + soon }, CertificateJson.AuthorityEnds),
            4 => (Joined(left: life * 3 / 4), null),
            5 => (Joined(left: life / 4), CertificateJson.NotRenewed),
            2 => (good with { Trusts = ["root", "next"] }, null),
            _ => (good, null),
        };

        CertificateReport Joined(Duration left) =>
            good with { End = now + left, Renewed = now + (left - life) };
    }
}
