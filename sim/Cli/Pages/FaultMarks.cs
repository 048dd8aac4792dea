using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>The faults of a plan on the time line, in the words of the plan file.</summary>
internal static class FaultMarks
{
    public static IEnumerable<Mark> Of(Plan plan)
    {
        var healed = Instant.Zero + plan.FaultsEnd;
        var names = WorldNames.Of(plan.Topology).Concat(plan.Topology.Datacenters.Select(dc => dc.Name));
        foreach (var fault in plan.Faults.Where(fault => fault.At < plan.FaultsEnd))
        {
            var fields = JsonNode.Parse(PlanFile.Line(fault))!.AsObject();
            var until = Duration.TryParse($"{fields["until"]}", out var end) ? end
                : Duration.TryParse($"{fields["length"]}", out var length) ? fault.At + length
                : fault.At;
            var details = fields
                .Where(field =>
                    field is { Key: not ("fault" or "family" or "at" or "until"), Value: not null })
                .Select(field => $"{field.Key} {string.Join(' ', Words(field.Value))}");
            // The smaller side of a partition is the one that is cut off.
            var nodes = fault is PlannedFault.Partition cut
                ? cut.From.Count <= cut.To.Count ? cut.From : cut.To
                : [.. fields.SelectMany(field => Words(field.Value)).Intersect(names)];
            yield return new Mark(
                "fault", $"{fields["fault"]}", Instant.Zero + fault.At,
                Instant.Sooner(healed, Instant.Zero + until), nodes, string.Join(", ", details));
        }

        yield return new Mark("heal", "heals", healed, healed, [], "all faults end");
    }

    private static IEnumerable<string> Words(JsonNode? value) =>
        value is JsonArray list ? list.SelectMany(Words) : [$"{value}"];
}
