using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>A value that the job's <c>before</c> steps have extracted. It is a secret of the job.</summary>
[Encoded]
public sealed partial record GivenValue(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2, Max = GivenValue.SealedBytesMax)] string Value,
    [Field(4, Presence.Optional)] ValueKind Kind = ValueKind.Text)
{
    /// <summary>Limit for all values of a job together, as <see cref="Encode"/> writes them.</summary>
    public const int BytesMax = 32 * 1024;

    /// <summary>The same for sealed values, which are in Base64.</summary>
    public const int SealedBytesMax = 44 * 1024;

    // A shorter value is an id or a count. To mask it would garble every URL and number.
    private const int SecretLengthMin = 6;

    /// <summary>Whether it stands for all values, encrypted with the job's key.</summary>
    public bool IsSealed => Name.Length == 0;

    internal static GivenValue OfSealed(string box) => new("", box);

    /// <summary>The names of the values that the steps extract, each once.</summary>
    public static IEnumerable<string> NamesIn(ScenarioSpec scenario) => scenario.Steps
        .SelectMany(step => step.Extracts).Select(one => one.Variable).Distinct(StringComparer.Ordinal);

    // A record prints its fields, and messages are printed in logs and traces.
    public override string ToString() => Name;

    // Readers skip the mark. It tells a journal that the bytes have a secret.
    public static void Write(FieldWriter writer, GivenValue value)
    {
        writer.Text(1, value.Name);
        writer.Bytes(3, JobSecrets.Mark);
        writer.Text(2, value.Value);
        if (value.Kind != ValueKind.Text) writer.Number(4, (int)value.Kind);
    }

    public static byte[] Encode(IReadOnlyList<GivenValue> values)
    {
        var writer = new FieldWriter();
        foreach (var value in values) writer.Nested(1, value, Write);
        return writer.ToArray();
    }

    /// <summary>Null if <see cref="Encode"/> did not write the bytes, or if they are too many.</summary>
    public static IReadOnlyList<GivenValue>? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > SealedBytesMax) return null;
        var reader = new FieldReader(bytes);
        var values = new List<GivenValue>();
        while (reader.Next(out var field))
            if (field == 1) reader.Element("values", values, JobLimits.VariablesMax, Read);
        return reader.Fault is null ? values : null;
    }

    /// <summary>The scenario with these values as secret variables. It also gets those that it does not use,
    /// because the target may repeat them in a response.</summary>
    public static ScenarioSpec Fill(ScenarioSpec scenario, IReadOnlyList<GivenValue> values) =>
        values.Count == 0 ? scenario : scenario with
        {
            Variables =
            [
                .. scenario.Variables.Where(variable => values.All(given => given.Name != variable.Name)),
                .. values.Select(one => one.ToVariable()),
            ],
        };

    public VariableSpec ToVariable() => new(Name, Value.Length < SecretLengthMin
        ? new VariableSource.Constant(Value) { Kind = Kind }
        : new VariableSource.Secret(Value) { Kind = Kind });
}
