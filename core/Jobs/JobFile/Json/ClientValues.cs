using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Writes the values of <c>--var</c> and of the client's environment into a job file, so that a gate
/// gets plain values.</summary>
/// <remarks>No fault quotes a value, because it can be a secret.</remarks>
/// <param name="options">Names and values of <c>--var</c>. The last one of a name counts.</param>
/// <param name="environment">The value of an environment variable; null if it is not set.</param>
public sealed class ClientValues(
    IReadOnlyList<(string Name, string Value)> options, Func<string, string?> environment)
{
    private readonly SortedKeys<string> _secretSources = [];

    public ClientWords Words { get; init; } = ClientWords.CommandLine;

    /// <summary>The values of the environment's files, the strongest first.</summary>
    public IReadOnlyList<SavedValue> Saved { get; init; } = [];

    /// <summary>The environment variables that the secrets of the filled jobs name.</summary>
    public IEnumerable<string> SecretSources => _secretSources;

    /// <summary>The job with the values in it. What is wrong with the job itself stays for its
    /// reader.</summary>
    public ReadOnlyMemory<byte> Fill(ReadOnlyMemory<byte> job, List<JobFault> faults)
    {
        using var document = JsonText.Parse(job, out _);
        if (document?.RootElement is not { ValueKind: JsonValueKind.Object } root) return job;
        // The job's reader reports the faults of these fields.
        var fields = new JsonFields(root, "$", new JobFileFindings([], []));
        var variables = fields.Find("variables")?.AnyFields("")?.InOrder ?? [];
        var findings = new JobFileFindings(faults, []);
        RefuseUnknown([.. variables.Select(variable => variable.Name)], findings);
        var values = new SortedMap<string, Value>();
        foreach (var (name, at) in variables)
            if (ValueOf(name, at.IsObject ? at.AnyFields("") : null, findings) is { } value)
                values[name] = Typed(name, value, at, findings);
        if (values.Count == 0) return job;
        try
        {
            return Rewritten(root, values);
        }
        // A lone surrogate is valid JSON but not valid text.
        catch (InvalidOperationException)
        {
            findings.Fault("$", "has a string that is invalid Unicode; correct it");
            return job;
        }
    }

    private void RefuseUnknown(List<string> known, JobFileFindings findings)
    {
        foreach (var name in options.Select(option => option.Name).Where(name => !known.Contains(name)))
            findings.Fault("$.variables", $"has no variable {FoundText.Quoted(name)} for {Words.Variables}; "
                + (known.Count == 0
                    ? "add it to the job's variables"
                    : $"use one of {FoundText.Listed(known)}{NearestName.Hint(name, known)}"));
    }

    /// <summary>Null for a variable that stays as it is written.</summary>
    private Value? ValueOf(string name, JsonFields? fields, JobFileFindings findings)
    {
        var path = JsonFields.PathOf("$.variables", name);
        var flag = fields?.Find("secret") is { } secret ? secret.Flag() : false;
        if (flag is null)
        {
            findings.Fault($"{path}.secret", "is neither true nor false; use secret: true");
            return Value.Missing;
        }

        var isSecret = flag.Value;
        var source = fields?.Find("env") is { } env ? SourceOf(env, path, findings) : null;
        var saved = Saved.Where(value => value.Name == source || value.IsFor(name)).ToList();
        isSecret |= saved.Exists(value => value.IsSecret);
        if (isSecret && source is not null) _secretSources.Add(source);
        var sources = VariableReader.Sources.Where(field => fields?.Find(field) is not null).ToList();
        if (sources.Count > 1)
        {
            findings.Fault(path, $"has {FoundText.Listed(sources)}; use one of them");
            return Value.Missing;
        }

        var given = options.LastOrDefault(option => option.Name == name).Value?.TrimStart('\uFEFF');
        // A shell removes the LF of a line, so an LF in another option is meant.
        if (given is not null && (isSecret || given.EndsWith('\r'))) given = TrimSavedLine(given);
        if (given is "" && isSecret)
            findings.Fault(path, $"is a secret, and {Words.TellEmpty(name)}");
        if (given is not null) return new Value(given, isSecret);
        // A CI system sets a variable to the empty text if it does not have the secret.
        if (source is not null && TrimSavedLine(environment(source) ?? "") is { Length: > 0 } set)
            return new Value(set, isSecret);
        if (saved.Find(value => value.Text != "" || !(isSecret || value.IsOnlyForEnv)) is { } line)
            return new Value(isSecret ? line.Text : line.Template, isSecret);
        return fields is not null && sources is [] or ["env"]
            ? FindDefault(name, fields, source, isSecret, findings)
            : null;
    }

    private Value? FindDefault(
        string name, JsonFields fields, string? source, bool isSecret, JobFileFindings findings)
    {
        var (path, hasEnv) = (JsonFields.PathOf("$.variables", name), fields.Find("env") is not null);
        // An object without these fields is more likely a mistake, which the reader names.
        if (!hasEnv && fields.InOrder.Any(field => field.Name != "secret")) return null;
        if (source is not null && fields.FindNull("default") is not null) return new Value("", isSecret);
        if (fields.Find("default") is { } fallback)
        {
            if (fallback.ScalarOrList(int.MaxValue) is { } text) return new Value(text, isSecret);
            findings.Fault($"{path}.default", "is an object; use a string, a number, a boolean or a list");
        }
        else if (source is not null)
            findings.Fault(path, $"needs the environment variable {source}, which is empty or not set; "
                + $"set it, {Words.GiveVariable(name)}, or add a default");
        else if (!hasEnv)
            findings.Fault(path, $"has no value; {Words.GiveVariable(name)}, or add env: NAME");
        return Value.Missing;
    }

    /// <summary>Removes what a file adds to a value: a byte-order mark, and the end of its only line. A value
    /// with several lines, such as a key in PEM, keeps its last line break.</summary>
    private static string TrimSavedLine(string saved)
    {
        var text = saved.TrimStart('\uFEFF');
        var line = text.TrimEnd('\r', '\n');
        return line.AsSpan().ContainsAny('\r', '\n') ? text : line;
    }

    /// <summary>A value from outside has the type of the one that it replaces.</summary>
    private static Value Typed(string name, Value value, JsonValue at, JobFileFindings findings)
    {
        if (at.IsObject && at.AnyFields("") is { } fields)
            at = fields.Find("default") ?? fields.Find("value") ?? at;
        if (!at.IsList) return value with { IsNumber = at.IsNumber && JsonValues.IsNumber(value.Text) };
        if (ValueParts.ItemsOf(value.Text.Trim()) is null)
            findings.Fault(
                JsonFields.PathOf("$.variables", name),
                """is a list, but its new value is none; write it in JSON, such as '["a", "b"]'""");
        return value with { Text = value.Text.Trim() };
    }

    private static string? SourceOf(JsonValue env, string path, JobFileFindings findings)
    {
        if (env.IsText(out var name) && name.Length is > 0 and <= JobLimits.NameLengthMax
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_')) return name;
        findings.Fault(
            $"{path}.env",
            "is not the name of an environment variable; use letters, digits and _, without a $");
        return null;
    }

    private static byte[] Rewritten(JsonElement job, SortedMap<string, Value> values)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(
            buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            writer.WriteStartObject();
            foreach (var field in job.EnumerateObject())
            {
                if (field is not { Name: "variables", Value.ValueKind: JsonValueKind.Object })
                {
                    field.WriteTo(writer);
                    continue;
                }

                writer.WriteStartObject(field.Name);
                foreach (var variable in field.Value.EnumerateObject())
                {
                    if (values.TryGetValue(variable.Name, out var value)) Write(writer, variable, value);
                    else variable.WriteTo(writer);
                }

                writer.WriteEndObject();
            }

            writer.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static void Write(Utf8JsonWriter writer, JsonProperty variable, Value value)
    {
        // A field that the reader refuses stays, so that a misspelled "secret" makes nothing public.
        List<JsonProperty> kept = variable.Value.ValueKind == JsonValueKind.Object
            ? [.. variable.Value.EnumerateObject().Where(field => !VariableSource.Declared.Has(field.Name))]
            : [];
        if (!value.IsSecret && kept.Count == 0)
        {
            // Gates of every release read this form.
            writer.WritePropertyName(variable.Name);
            if (value.IsNumber) writer.WriteRawValue(value.Text);
            else writer.WriteStringValue(value.Text);
            return;
        }

        writer.WriteStartObject(variable.Name);
        writer.WriteBoolean("secret", true);
        writer.WriteString("value", value.Text);
        foreach (var field in kept) field.WriteTo(writer);
        writer.WriteEndObject();
    }

    private sealed record Value(string Text, bool IsSecret)
    {
        /// <summary>Stands in after a fault. The reader judges no text by the value of a secret.</summary>
        public static readonly Value Missing = new("", IsSecret: true);

        public bool IsNumber { get; init; }
    }
}
