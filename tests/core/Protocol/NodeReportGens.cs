using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Protocol;

internal static class NodeReportGens
{
    public static readonly Gen<NodeReport> Any =
        from role in Gen.Enum<NodeRole>()
        from state in Gen.Enum<NodeState>()
        from text in Gen.String[Gen.Char.AlphaNumeric, 1, 20].Null()
        from number in Gen.Int[0, 1000].Nullable()
        from leads in Gen.Bool
        select new NodeReport(NodeId.Of($"node-{number}"), role, state)
        {
            Datacenter = text,
            Release = text,
            Leads = leads,
            Cores = number,
            CoresUsed = number / 2,
            CpuPermille = number,
            MemoryPermille = 1000 - number,
            Note = text,
            Certificate = CertificateOf(number),
            Age = number is { } seconds ? Duration.FromSeconds(seconds) : null,
        };

    public static readonly Gen<ManagerReport> OfManager = Gen.Select(
        Any, Any.List[0, 3],
        (self, workers) => new ManagerReport(self) { ListsWorkers = self.Leads, Workers = workers });

    public static CertificateReport? CertificateOf(int? number) => number is not { } time
        ? null
        : new CertificateReport(new(time), new(time + 1), new(time + 2), "0a1b2c3d")
        {
            Trusts = ["0a1b2c3d", "4e5f6a7b"],
            Renewed = time % 2 == 0 ? null : new WallTime(time / 2),
        };
}
