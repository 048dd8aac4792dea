using System.Text.Json;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Writes the variables and data files of scenarios.</summary>
internal static partial class ScenarioWriter
{
    public static void WriteValues(Utf8JsonWriter writer, IReadOnlyList<ScenarioSpec> scenarios)
    {
        // Workflows that use the same variable have the same definition of it.
        Object(writer, "variables", scenarios.SelectMany(s => s.Variables).DistinctBy(v => v.Name), Write);
        Object(writer, "data", scenarios.SelectMany(s => s.Data).DistinctBy(data => data.Name), Write);
    }

    private static void Write(Utf8JsonWriter writer, VariableSpec variable)
    {
        if (variable.Source is VariableSource.Constant constant)
        {
            writer.WriteString(variable.Name, constant.Value);
            return;
        }

        writer.WriteStartObject(variable.Name);
        switch (variable.Source)
        {
            case VariableSource.Random(var from, var to):
                writer.WriteStartArray("random");
                writer.WriteNumberValue(from);
                writer.WriteNumberValue(to);
                writer.WriteEndArray();
                break;
            case VariableSource.OneOf(var values):
                JobSpecWriter.Texts(writer, "oneOf", values);
                break;
            case VariableSource.Counter(var first):
                writer.WriteNumber("counter", first);
                break;
            case VariableSource.Secret(var value):
                // In this order: see JobSecrets.Mark.
                writer.WriteBoolean("secret", true);
                if (value is not null) writer.WriteString("value", value);
                break;
            case VariableSource.Given:
                writer.WriteBoolean("given", true);
                break;
            case VariableSource.Time(var format, var shift):
                writer.WriteString("time", format.Written);
                if (shift < Duration.Zero) writer.WriteString("shift", $"-{Duration.Zero - shift}");
                if (shift > Duration.Zero) writer.WriteString("shift", shift.ToString());
                break;
            default:
                writer.WriteBoolean("uuid", true);
                break;
        }

        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, DataSpec data)
    {
        writer.WriteStartObject(data.Name);
        writer.WriteString("file", data.File);
        writer.WriteString("pick", JobValues.NameOf(data.Pick));
        writer.WriteEndObject();
    }
}
