using System.Text.Json;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Writes scenarios as the job file has them; the inverse of <see cref="ScenarioReader"/>. What
/// steps share is written with each of them.</summary>
internal static class ScenarioWriter
{
    public static void WriteValues(Utf8JsonWriter writer, IReadOnlyList<ScenarioSpec> scenarios)
    {
        // Workflows that use the same variable have the same definition of it.
        Object(writer, "variables", scenarios.SelectMany(s => s.Variables).DistinctBy(v => v.Name), Write);
        Object(writer, "data", scenarios.SelectMany(s => s.Data).DistinctBy(data => data.Name), Write);
    }

    public static void WriteSteps(Utf8JsonWriter writer, ScenarioSpec scenario)
    {
        if (scenario.Version == HttpVersion.Http2 || scenario.Tls is not null)
        {
            writer.WriteStartObject("http");
            if (scenario.Version == HttpVersion.Http2) writer.WriteString("version", "2");
            if (scenario.Tls is { } tls) Write(writer, tls);
            writer.WriteEndObject();
        }

        writer.WriteStartArray("steps");
        foreach (var step in scenario.Steps) Write(writer, step);
        writer.WriteEndArray();
    }

    private static void Object<T>(
        Utf8JsonWriter writer, string name, IEnumerable<T> items, Action<Utf8JsonWriter, T> write)
    {
        var list = items.ToList();
        if (list.Count == 0) return;
        writer.WriteStartObject(name);
        foreach (var item in list) write(writer, item);
        writer.WriteEndObject();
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

    private static void Write(Utf8JsonWriter writer, TlsSpec tls)
    {
        writer.WriteStartObject("tls");
        Optional(writer, "ca", tls.Authority);
        Optional(writer, "certificate", tls.Certificate);
        Optional(writer, "key", tls.Key);
        if (tls.IsUnchecked) writer.WriteBoolean("unchecked", true);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, StepSpec step)
    {
        writer.WriteStartObject();
        writer.WriteString("name", step.Name);
        if (step.Condition is { } condition) writer.WriteString("if", condition.Written);
        if (step.WebSocket is { } webSocket) Write(writer, webSocket, step.Request);
        else Write(writer, step.Request);
        Object(writer, "check", step.Checks, Write);
        Object(writer, "extract", step.Extracts, (w, extract) =>
        {
            w.WriteStartObject(extract.Variable);
            Write(w, extract.Source);
            w.WriteEndObject();
        });
        if (step.Think is { } think)
            JobSpecWriter.Texts(writer, "think", [think.From.ToString(), think.To.ToString()]);
        if (step.Repeat > 1) writer.WriteNumber("repeat", step.Repeat);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, RequestSpec request)
    {
        writer.WriteString("method", request.Method);
        writer.WriteString("url", request.Url.Written);
        Fields(writer, "headers", request.Headers);
        if (request.Body is { } body) Write(writer, body);
        if (request.Auth is { } auth) Write(writer, auth);
        Numbers(writer, "expect", request.Expect);
        writer.WriteString("timeout", request.Timeout.ToString());
        if (request.Redirects > 0) writer.WriteNumber("redirects", request.Redirects);
    }

    private static void Write(Utf8JsonWriter writer, AuthSpec auth)
    {
        writer.WriteStartObject("auth");
        writer.WriteString(auth.IsBearer ? "bearer" : "basic", auth.Value.Written);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, WebSocketSpec webSocket, RequestSpec handshake)
    {
        writer.WriteStartObject("webSocket");
        if (webSocket.Opens) writer.WriteString("url", handshake.Url.Written);
        Fields(writer, "headers", handshake.Headers);
        if (handshake.Auth is { } auth) Write(writer, auth);
        writer.WriteString("timeout", handshake.Timeout.ToString());
        if (webSocket.Sends.Count > 0)
        {
            writer.WriteStartArray("send");
            foreach (var text in webSocket.Sends)
            {
                if (text.IsObject) writer.WriteRawValue(text.Value.Written);
                else writer.WriteStringValue(text.Value.Written);
            }

            writer.WriteEndArray();
        }

        if (webSocket.Awaits is { } awaited)
        {
            writer.WriteStartObject("await");
            Write(writer, awaited);
            writer.WriteEndObject();
        }

        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, RequestBody body)
    {
        switch (body)
        {
            case RequestBody.Text { IsObject: true } json:
                writer.WritePropertyName("body");
                writer.WriteRawValue(json.Value.Written);
                break;
            case RequestBody.Text text:
                writer.WriteString("body", text.Value.Written);
                break;
            case RequestBody.File file:
                writer.WriteString("bodyFile", file.Name);
                break;
            case RequestBody.Form form:
                Fields(writer, "form", form.Fields);
                break;
            case RequestBody.Multipart multipart:
                writer.WriteStartArray("multipart");
                foreach (var part in multipart.Parts)
                {
                    writer.WriteStartObject();
                    writer.WriteString("name", part.Name);
                    Optional(writer, "text", part.Text?.Written);
                    Optional(writer, "file", part.File);
                    Optional(writer, "type", part.ContentType);
                    writer.WriteEndObject();
                }

                writer.WriteEndArray();
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {body}");
        }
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

    private static void Fields(Utf8JsonWriter writer, string name, IReadOnlyList<TemplateField> fields) =>
        Object(writer, name, fields, (w, field) => w.WriteString(field.Name, field.Value.Written));

    private static void Numbers(Utf8JsonWriter writer, string name, IReadOnlyList<int> numbers)
    {
        if (numbers.Count == 0) return;
        writer.WriteStartArray(name);
        foreach (var number in numbers) writer.WriteNumberValue(number);
        writer.WriteEndArray();
    }

    private static void Optional(Utf8JsonWriter writer, string name, string? text)
    {
        if (text is not null) writer.WriteString(name, text);
    }
}
