using System.Text.Json;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Reads and writes plans of clusters as JSON.</summary>
public static class PlanFile
{
    private static readonly JsonSerializerOptions OneLine = new(PlanJson.Options) { WriteIndented = false };

    public static string Write(Plan plan) => JsonSerializer.Serialize(plan, PlanJson.Options) + "\n";

    /// <summary>A fault in one line, as it is in the file.</summary>
    public static string Line(PlannedFault fault) => JsonSerializer.Serialize(fault, OneLine);

    /// <summary>An operation in one line, as it is in the file.</summary>
    public static string Line(PlannedOperation operation) => JsonSerializer.Serialize(operation, OneLine);

    /// <summary>Reads a plan; null, with a fault, if it is invalid.</summary>
    public static Plan? Read(string text, out string fault)
    {
        fault = "";
        try
        {
            var plan = JsonSerializer.Deserialize<Plan>(text, PlanJson.Options);
            if (plan is null) fault = "the plan is null; an object is expected";
            else if (plan.Format != Plan.FormatVersion)
                fault = $"format is {plan.Format}; this build reads {Plan.FormatVersion}";
            else fault = PlanCheck.Fault(plan) ?? "";
            return fault == "" ? plan : null;
        }
        catch (JsonException e)
        {
            fault = $"{e.Path}: {e.Message}";
            return null;
        }
        catch (NotSupportedException e)
        {
            fault = $"each fault and operation needs its kind as the first field: {e.Message}";
            return null;
        }
    }
}
