using System.Text.Json;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Writes scenarios as the job file has them; the inverse of <see cref="ScenarioReader"/>. What
/// steps share is written with each of them, except <see cref="ScenarioSpec.SharedHeaders"/>.</summary>
internal static partial class ScenarioWriter
{
    public static void WriteSteps(Utf8JsonWriter writer, ScenarioSpec scenario)
    {
        WriteConnections(writer, scenario);
        var steps = scenario.Steps.Select(step => step.Without(scenario.SharedHeaders)).ToList();
        var setup = steps.FindAll(step => step.IsSetup);
        if (setup.Count > 0) WriteList(writer, "setup", setup);
        if (scenario.SetupAgain is { } again)
        {
            writer.WriteStartObject("setupAgain");
            Optional(writer, "after", again.After?.ToString());
            Numbers(writer, "status", again.Statuses);
            writer.WriteEndObject();
        }

        WriteList(writer, "steps", [.. steps.Skip(setup.Count)]);
    }

    public static void WriteList(Utf8JsonWriter writer, string name, IReadOnlyList<StepSpec> steps)
    {
        writer.WriteStartArray(name);
        for (var i = 0; i < steps.Count; i++)
        {
            if (steps[i].Branch is not { } branch) Write(writer, steps[i]);
            else if (i == 0 || steps[i - 1].Branch?.Choice != branch.Choice)
                WriteChoice(writer, branch, steps);
        }

        writer.WriteEndArray();
    }

    private static void WriteChoice(Utf8JsonWriter writer, StepBranch choice, IReadOnlyList<StepSpec> steps)
    {
        writer.WriteStartObject();
        writer.WriteStartArray("choose");
        foreach (var (list, weight) in choice.Weights.Index())
        {
            writer.WriteStartObject();
            writer.WriteNumber("weight", weight);
            writer.WriteStartArray("steps");
            foreach (var step in steps)
                if (step.Branch?.Choice == choice.Choice && step.Branch.List == list) Write(writer, step);
            writer.WriteEndArray();
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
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

    private static void Write(Utf8JsonWriter writer, StepSpec step)
    {
        writer.WriteStartObject();
        writer.WriteString("name", step.Name);
        if (step.Condition is { } condition) writer.WriteString("if", condition.Written);
        if (step.WebSocket is { } webSocket) Write(writer, webSocket, step.Request);
        else Write(writer, step.Request);
        WriteAnswerRules(writer, step);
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
