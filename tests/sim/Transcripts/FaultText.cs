using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Planned faults as text.</summary>
internal static class FaultText
{
    public static IEnumerable<(Duration At, string Text)> Of(Plan plan) => plan.Faults.SelectMany(Of);

    private static IEnumerable<(Duration At, string Text)> Of(PlannedFault fault)
    {
        switch (fault)
        {
            case PlannedFault.Partition cut:
                var sides = $"{string.Join(", ", cut.From)} and {string.Join(", ", cut.To)}";
                yield return (cut.At, $"the network between {sides} breaks");
                yield return (cut.Until, $"the network between {sides} works again");
                break;
            case PlannedFault.Crash crash:
                yield return (crash.At, $"{crash.Node} crashes");
                break;
            case PlannedFault.DiskFull full:
                yield return (full.At, $"the disk of {full.Node} is full");
                yield return (full.Until, $"the disk of {full.Node} has room again");
                break;
            default:
                throw new UnreachableException($"unhandled {fault}");
        }
    }
}
