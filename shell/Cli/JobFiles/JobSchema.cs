using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>Writes the JSON schema of job files, by which editors complete and check them.</summary>
/// <remarks>It allows what the reader of job files allows, except for odd spellings such as numbers in
/// quotes. Most rules about several fields are left to the reader.</remarks>
internal static partial class JobSchema
{
    // Draft 7 is what most editors know.
    private const string Draft = "http://json-schema.org/draft-07/schema#";

    // As long as a text may be a duration, the reader says what is wrong with it.
    private const string DurationPattern = "^\\s*[0-9.][0-9.a-zA-Z ]*$";

    private const string Placeholder = @"\$\{";

    private static readonly (Forms Form, string Types)[] TypesByForm =
    [
        (Forms.Flag, "boolean"), (Forms.Whole, "integer string"), (Forms.Number, "number string"),
        (Forms.Text, "string number"), (Forms.Duration, "string number"), (Forms.Scalar, "number boolean"),
        (Forms.Block, "object"), (Forms.Map, "object"), (Forms.Json, "object array"), (Forms.List, "array"),
    ];

    public static string Write()
    {
        var head = new JsonObject { ["$schema"] = Draft, ["title"] = "A job of Hyperscale.Det" };
        var job = Of(JobSpecReader.Shape, head);
        job["properties"]!.AsObject().Insert(0, "$schema", new JsonObject { ["type"] = "string" });
        // A file that is only included has no name. A job can get its workflows from such a file.
        job.Remove("required");
        job["if"] = Requiring("name");
        var hasWorkflows = new JsonArray(Requiring("workflows"), Requiring("include"));
        job["then"] = new JsonObject { ["anyOf"] = hasWorkflows };
        var workflow = job["properties"]!["workflows"]!["items"]!;
        workflow["if"] = new JsonObject
        {
            ["anyOf"] = new JsonArray(Requiring("stages"), Requiring("iterations")),
        };
        workflow["else"] = Requiring("duration");
        job["definitions"] = new JsonObject { ["step"] = Of(JobFileShape.Of(StepSpec.Declared), []) };
        var readable = new JsonSerializerOptions
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            WriteIndented = true,
            NewLine = "\n",
        };
        return $"{job.ToJsonString(readable)}\n";
    }

    /// <summary>What an editor shows for a field, without Markdown.</summary>
    public static string DescriptionOf(JobFieldAttribute field) => Markup().Replace(
        field.Default is null ? field.Text : $"{field.Text}. Default: {field.Default}", "$1");

    // Keywords for one type say nothing of the others, so a value of several types needs no alternatives.
    private static JsonObject Of(JobFileShape shape, JsonObject schema, bool isOptional = false)
    {
        var field = shape.Declared;
        if (shape.Choices.Count > 0)
        {
            var numbers = shape.Choices.Where(word => char.IsDigit(word[0])).Select(n => JsonNode.Parse(n));
            var listed = new JsonArray([.. shape.Choices, .. numbers, .. new JsonNode?[isOptional ? 1 : 0]]);
            // Editors offer the list. The pattern also allows capital letters, as the reader does.
            var pattern = $"^({string.Join('|', shape.Choices.Select(InAnyCase))})$";
            schema["anyOf"] = new JsonArray(
                new JsonObject { ["enum"] = listed },
                new JsonObject { ["type"] = "string", ["pattern"] = pattern });
            return schema;
        }

        // Null counts as absent.
        var types = TypesByForm.Where(one => shape.Has(one.Form)).SelectMany(one => one.Types.Split(' '))
            .Concat(isOptional ? ["null"] : []).Distinct().ToList();
        schema["type"] = types is [var only] ? only : new JsonArray([.. types]);
        if (shape.TakesVariables)
            schema["pattern"] = shape.Has(Forms.Duration) ? $"{DurationPattern}|{Placeholder}" : Placeholder;
        // The ends of the number types are no limits that a user meets.
        var isNumber = shape.Has(Forms.Whole) || shape.Has(Forms.Number);
        if (isNumber && field.Min > int.MinValue) schema["minimum"] = field.Min;
        if (isNumber && shape.Max < int.MaxValue) schema["maximum"] = shape.Max;
        if (shape.Has(Forms.Text)) schema["maxLength"] = shape.Max;
        if (shape.Has(Forms.List))
        {
            (schema["minItems"], schema["maxItems"]) = (field.CountMin, field.CountMax);
            schema["items"] = field.Inner?.Invoke() == StepSpec.Declared
                ? new JsonObject { ["$ref"] = "#/definitions/step" }
                : Of(shape.Each, []);
        }

        if (shape.Has(Forms.Map)) schema["additionalProperties"] = OfEntry(shape.Each);
        if (shape.Has(Forms.Block)) AddFields(schema, [.. shape.Fields]);
        return schema;
    }

    // In YAML, a header's value such as true needs no quotes.
    private static JsonObject OfEntry(JobFileShape shape)
    {
        var schema = Of(shape, []);
        if (shape.Forms == Forms.Text) schema["type"] = new JsonArray("string", "number", "boolean");
        return schema;
    }

    private static string InAnyCase(string word) => string.Concat(word.Select(sign => char.IsLetter(sign)
        ? $"[{char.ToLowerInvariant(sign)}{char.ToUpperInvariant(sign)}]"
        : Regex.Escape($"{sign}")));

    // Strict validators want a required field declared beside its rule.
    private static JsonObject Requiring(string name) => new()
    {
        ["properties"] = new JsonObject { [name] = true },
        ["required"] = new JsonArray(name),
    };

    private static void AddFields(JsonObject schema, List<JobFieldAttribute> fields)
    {
        var properties = schema["properties"] = new JsonObject();
        foreach (var field in fields)
        {
            var notes = new JsonObject { ["description"] = DescriptionOf(field) };
            if (field.Example is { } example)
                notes["examples"] = new JsonArray(JsonNode.Parse(example.Replace('\'', '"')));
            properties[field.Name] = Of(JobFileShape.Of(field), notes, isOptional: field.Required is null);
        }

        schema["additionalProperties"] = false;
        if (fields.FindAll(field => field.Required is not null) is [_, ..] required)
            schema["required"] = new JsonArray([.. required.Select(field => field.Name)]);
    }

    [GeneratedRegex(@"\[`?([^]`]*)`?\]\([^)]*\)|`")]
    private static partial Regex Markup();
}
