using System.Text.Json;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Writes what a step checks in its answer, and what it takes out of it.</summary>
internal static partial class ScenarioWriter
{
    private static void WriteAnswerRules(Utf8JsonWriter writer, StepSpec step)
    {
        Object(writer, "check", step.Checks, Write);
        Object(writer, "extract", step.Extracts, (w, extract) =>
        {
            w.WriteStartObject(extract.Variable);
            Write(w, extract.Source);
            w.WriteEndObject();
        });
    }

    private static void Write(Utf8JsonWriter writer, AnswerSource source)
    {
        switch (source)
        {
            case AnswerSource.Json json: writer.WriteString("json", json.Path.Written); break;
            case AnswerSource.Header header: writer.WriteString("header", header.Name); break;
            case AnswerSource.Regex regex: writer.WriteString("regex", regex.Pattern); break;
            case AnswerSource.Cookie cookie: writer.WriteString("cookie", cookie.Name); break;
            default: throw new System.Diagnostics.UnreachableException($"unhandled {source}");
        }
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
                Write(writer, value.Source);
                Optional(writer, "is", value.Is?.Written);
                Optional(writer, "contains", value.Contains?.Written);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {test}");
        }
    }
}
