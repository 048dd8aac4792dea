using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Reads and writes plans as JSON, with durations and enums as text.</summary>
public static class PlanFile
{
    internal static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase), new DurationConverter() },
    };

    private static readonly JsonSerializerOptions OneLine = new(Options) { WriteIndented = false };

    public static string Write(Plan plan) => JsonSerializer.Serialize(plan, Options) + "\n";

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
            var plan = JsonSerializer.Deserialize<Plan>(text, Options);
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

    private sealed class DurationConverter : JsonConverter<Duration>
    {
        public override Duration Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options)
        {
            var text = reader.TokenType == JsonTokenType.String ? reader.GetString()! : "";
            if (Duration.TryParse(text, out var duration)) return duration;
            throw new JsonException($"'{text}' is no duration; {Duration.Grammar} is");
        }

        public override void Write(Utf8JsonWriter writer, Duration value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
