using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>A value that the job's <c>before</c> steps have extracted. It is a secret of the job.</summary>
[Encoded]
public sealed partial record GivenValue(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2, Max = GivenValue.BytesMax)] string Value)
{
    /// <summary>Limit for all values of a job together, as <see cref="Encode"/> writes them.</summary>
    public const int BytesMax = 32 * 1024;

    public static byte[] Encode(IReadOnlyList<GivenValue> values)
    {
        var writer = new FieldWriter();
        foreach (var value in values) writer.Nested(1, value, Write);
        return writer.ToArray();
    }

    /// <summary>Null if <see cref="Encode"/> did not write the bytes, or if they are too many.</summary>
    public static IReadOnlyList<GivenValue>? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > BytesMax) return null;
        var reader = new FieldReader(bytes);
        var values = new List<GivenValue>();
        while (reader.Next(out var field))
            if (field == 1) reader.Element("values", values, JobLimits.VariablesMax, Read);
        return reader.Fault is null ? values : null;
    }

    /// <summary>The scenario with these values in the variables of their names.</summary>
    public static ScenarioSpec Fill(ScenarioSpec scenario, IReadOnlyList<GivenValue> values) =>
        values.Count == 0 ? scenario : scenario with
        {
            Variables =
            [
                .. scenario.Variables.Select(variable =>
                    values.FirstOrDefault(given => given.Name == variable.Name) is { } given
                        ? new VariableSpec(given.Name, new VariableSource.Constant(given.Value))
                        : variable),
            ],
        };
}
