using System.Text.Json;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Writes how a step reads its answer, what it checks in it, and what it takes out of it.</summary>
internal static partial class ScenarioWriter
{
    private static void WriteAnswerRules(Utf8JsonWriter writer, StepSpec step)
    {
        if (step.Stream is { } stream) Write(writer, stream);
        Object(writer, "check", step.Checks, Write);
        Object(writer, "extract", step.Extracts, (w, extract) =>
        {
            w.WriteStartObject(extract.Variable);
            Write(w, extract.Source);
            if (extract.Match != MatchChoice.First) w.WriteString("match", AnswerNames.Of(extract.Match));
            Optional(w, "default", extract.Default?.Written);
            w.WriteEndObject();
        });
    }

    private static void Write(Utf8JsonWriter writer, StreamSpec stream)
    {
        writer.WriteStartObject("stream");
        writer.WriteString("format", AnswerNames.Formats[(int)stream.Format]);
        if (stream.Events is { } events) writer.WriteNumber("events", events);
        if (stream.Until is { } until)
        {
            writer.WriteStartObject("until");
            Write(writer, until);
            writer.WriteEndObject();
        }

        Optional(writer, "duration", stream.Duration?.ToString());
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, AnswerSource source)
    {
        var name = source switch
        {
            AnswerSource.Json or AnswerSource.JsonQuery => "json",
            AnswerSource.Css => "css",
            AnswerSource.Header => "header",
            AnswerSource.Regex => "regex",
            AnswerSource.Cookie => "cookie",
            AnswerSource.EventData => "event",
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {source}"),
        };
        writer.WriteString(name, source.Written);
        Optional(writer, "attribute", (source as AnswerSource.Css)?.Attribute);
        if (source is not AnswerSource.EventData) Optional(writer, "event", source.Event);
    }

    private static void Write(Utf8JsonWriter writer, CheckSpec check)
    {
        writer.WriteStartObject(check.Name);
        Write(writer, check.Test);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, AnswerTest test)
    {
        switch (test)
        {
            case AnswerTest.Status status:
                Numbers(writer, "status", status.Allowed);
                break;
            case AnswerTest.BodyText text:
                writer.WriteString("text", text.Text.Written);
                break;
            case AnswerTest.Latency latency:
                writer.WriteString("latency", latency.Most.ToString());
                break;
            case AnswerTest.Value value:
                WriteValueTest(writer, value);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {test}");
        }

        if (test.IsNegated) writer.WriteBoolean("not", true);
    }

    private static void WriteValueTest(Utf8JsonWriter writer, AnswerTest.Value value)
    {
        Write(writer, value.Source);
        if (value.IsNull) writer.WriteNull("is");
        Optional(writer, "is", value.Is?.Written);
        Optional(writer, "contains", value.Contains?.Written);
        foreach (var bound in value.Bounds) Write(writer, bound);
        if (value.Count is [{ Relation: NumberRelation.Exactly } exact])
            writer.WriteString("count", exact.Number.Written);
        else Object(writer, "count", value.Count, Write);
        if (value.Match is { } match) writer.WriteString("match", AnswerNames.Of(match));
    }

    private static void Write(Utf8JsonWriter writer, NumberBound bound) =>
        writer.WriteString(AnswerNames.Comparisons[(int)bound.Relation], bound.Number.Written);
}
