using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Reads one of the job's <c>variables</c>.</summary>
internal static class VariableReader
{
    /// <summary>The fields that say where the value is from. A variable has one of them.</summary>
    public static readonly ImmutableArray<string> Sources =
        ["random", "oneOf", "counter", "uuid", "time", "value", "env"];

    // After a fault its name is known all the same, and nothing is known of its value.
    private static readonly VariableSource.Secret Unknown = new(null);

    public static VariableSource? Read(JsonValue at, TargetPlaceholder target)
    {
        if (!at.IsObject) return Constant(at, target) ?? Unknown;
        var fields = at.Fields()!;
        if (fields.Find("given") is not null) return new VariableSource.Given();
        var isSecret = fields.Find("secret")?.Flag() ?? false;
        if (fields.Find("env") is null) fields.Find("default")?.Fault("needs env; add it, or use value");
        if (fields.Find("time") is null) fields.Find("shift")?.Fault("needs time; add it, or remove shift");
        if (fields.Find("uuid") is null) fields.Find("perRound")?.Fault("needs uuid; add it, or remove it");
        var sources = Sources.Where(name => fields.Find(name) is not null).ToList();
        if (sources is [var name]) return Read(name, fields, isSecret, target);
        if (sources.Count > 1) at.Fault($"has {FoundText.Listed(sources)}; use one of them");
        else if (isSecret) at.Fault("is a secret without a value; add the field value");
        else at.Fault($"has no value; add one of {FoundText.Listed(Sources)}");
        return Unknown;
    }

    private static VariableSource? Read(
        string name, JsonFields fields, bool isSecret, TargetPlaceholder target)
    {
        var value = fields.Find(name)!.Value;
        if (isSecret && name is not ("value" or "env"))
            fields.Fault($"has {name}, which cannot be a secret; use secret alone, or with env or value");
        // Without a UUID there is no such variable.
        if (name == "uuid")
            return value.Flag() == true
                ? new VariableSource.Uuid(fields.Find("perRound")?.Flag() ?? false)
                : null;
        VariableSource? source = name switch
        {
            "random" => Range(value),
            "oneOf" => new VariableSource.OneOf(
                [.. value.Items("strings")
                    .Select(one => OneText(one, target) ?? "")]),
            "counter" => value.Whole() is { } first ? new VariableSource.Counter(first) : null,
            "time" => Time(value, fields.Find("shift")),
            "env" => RefuseEnvironment(value, fields.Find("default")),
            _ => isSecret ? Secret(value) : Constant(value, target),
        };
        return source ?? Unknown;
    }

    private static VariableSource? Constant(JsonValue at, TargetPlaceholder target)
    {
        if (at.ScalarOrList() is not { } written) return null;
        if (target.Fill(at, written, at.Max) is not { } text) return null;
        if (!text.Contains("${", StringComparison.Ordinal))
            return new VariableSource.Constant(text) { Kind = at.IsNumber ? ValueKind.Json : default };
        if (at.IsList) at.Fault($"has a placeholder; a list can only have {TargetPlaceholder.Written}");
        if (TextTemplate.TryParse(text, out var fault) is { } parts)
            return new VariableSource.Computed(parts);
        at.Unreadable(fault);
        return null;
    }

    private static VariableSource.Secret Secret(JsonValue at)
    {
        var value = at.ScalarOrList();
        // A password may have ${ in it, and no note may quote it.
        at.UseText("", TextUse.Filled);
        // Masking hides these from the user.
        if (value is ['"', .., '"'] or ['\'', .., '\''])
            at.Note("is a secret in quotes, and they are sent too; remove them unless they belong to it");
        else if (value?.Contains('\uFFFD') == true)
            at.Note("is a secret with a damaged character; save the file that it comes from as UTF-8");
        else if (value?.Trim() is { } bare && bare != value && !bare.Contains('\n'))
            at.Note("is a secret with white space at its start or end, and that is sent too; remove it "
                + "unless it belongs to the secret");
        return new VariableSource.Secret(value);
    }

    // The command has replaced these fields before anybody reads the job: see ClientValues.
    private static VariableSource.Secret RefuseEnvironment(JsonValue name, JsonValue? fallback)
    {
        name.Text();
        if (fallback is { } given) Secret(given);
        name.Fault("asks for an environment variable, but a gate never reads its environment; submit the job "
            + "with the command hyperscale, or replace env and default with the field value");
        return Unknown;
    }

    private static VariableSource.Time? Time(JsonValue at, JsonValue? shifted)
    {
        var shift = shifted is { } given ? Shift(given) : Duration.Zero;
        if (at.Text() is not { } written) return null;
        if (TimeFormat.TryParse(written) is { } format) return new VariableSource.Time(format, shift);
        at.Refuse(TimeFormat.Grammar);
        return null;
    }

    private static Duration Shift(JsonValue at)
    {
        if (at.Scalar()?.Trim() is not { } text) return Duration.Zero;
        if (!Duration.TryParse(text is ['+' or '-', ..] ? text[1..] : text, out var length))
            at.Refuse("a duration of at most 100 years, with a minus for the past, such as 30m, 2w or -1d");
        return text is ['-', ..] ? Duration.Zero - length : length;
    }

    private static string? OneText(JsonValue at, TargetPlaceholder target)
    {
        if (at.Scalar() is not { } written) return null;
        var text = target.Fill(at, written, JobLimits.VariableLengthMax);
        if (text?.Contains("${", StringComparison.Ordinal) == true)
            at.Fault($"has a placeholder; the strings of oneOf can only have {TargetPlaceholder.Written}");
        return text;
    }

    private static VariableSource.Random? Range(JsonValue at)
    {
        var ends = at.Items("two whole numbers")
            .Select(end => end.Whole()).ToList();
        if (ends is not [{ } from, { } to]) return null;
        if (from <= to) return new VariableSource.Random(from, to);
        at.Fault($"begins with {from}, which is more than {to}; write the smaller number first");
        return null;
    }
}
