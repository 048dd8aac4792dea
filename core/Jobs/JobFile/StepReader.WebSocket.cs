using System.Collections.Immutable;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads steps that use a WebSocket in place of a request.</summary>
internal sealed partial class StepReader
{
    private const string Subprotocol = "Sec-WebSocket-Protocol";
    private const string ForNullMessage = "to wait for a null, use { json: $.name, is: null }";

    private static readonly ImmutableArray<string> OfHandshake =
        ["url", "headers", "auth", "timeout", "subprotocol"];

    // The client sets these itself.
    private static readonly ImmutableArray<string> ClientsHeaders =
        ["Connection", "Upgrade", "Sec-WebSocket-Key", "Sec-WebSocket-Version", "Sec-WebSocket-Extensions"];

    // Parts of a response that a message does not have.
    private static readonly ImmutableArray<string> OfResponses =
        ["status", "header", "cookie", "url", "link"];

    /// <summary>Whether an earlier step has opened one.</summary>
    public bool HasWebSocket { get; set; }

    private StepSpec WebSocketStep(JsonFields step, JsonValue at)
    {
        foreach (var (name, value) in step.InOrder)
        {
            if (OfHandshake.Contains(name)) value.Fault("belongs to webSocket; move it there");
            else if (RequestSpec.Declared.Has(name))
                value.Fault("does not belong to a step with webSocket; remove it");
        }

        foreach (var name in (string[])["check", "extract"])
            if (step.Find(name) is { IsObject: true } rules) RefusePartsOfResponses(rules);
        if (at.Fields() is not { } fields)
            return new StepSpec("", new RequestSpec("", TextTemplate.Literal(""), [], null, [], default));
        fields.NoteNull("send", RequestReader.ForNull);
        fields.NoteNull("await", ForNullMessage);
        var handshake = Handshake(fields);
        var opens = fields.Find("url") is not null;
        var webSocket = new WebSocketSpec(
            opens,
            fields.Find("send") is { } sends ? Sends(sends) : [],
            fields.Find("await") is { } awaited ? Awaited(awaited) : null);
        webSocket = MessageFormReader.AddTo(webSocket, fields);
        if (!opens && !HasWebSocket)
            at.Fault("opens no WebSocket, and neither does an earlier step; add its url");
        else if (!opens && webSocket is { Sends.Count: 0, Awaits: null } && fields.Find("await") is null)
            at.Fault("does nothing; add url, send or await");
        HasWebSocket = true;
        return new StepSpec(Names.Read(step, StepNames.OfWebSocket(handshake)), handshake)
        {
            WebSocket = fields.Plain(webSocket),
        };
    }

    private RequestSpec Handshake(JsonFields fields)
    {
        if (fields.Find("url") is null)
        {
            foreach (var (name, value) in fields.InOrder)
                if (name != "timeout" && OfHandshake.Contains(name))
                    value.Fault("is sent when a WebSocket opens; move it to the step that has the url");
            return requests.ReadHandshake(fields, shared) with { Headers = [], Auth = null };
        }

        if (fields.Find("headers") is { IsObject: true } headers)
        {
            foreach (var (name, value) in headers.AnyFields("")!.InOrder)
                if (IsClients(name)) value.Fault("is set by the client; remove it");
        }

        var handshake = requests.ReadHandshake(fields, shared);
        // Steps can share some of them that belong to plain requests.
        handshake = handshake with { Headers = [.. handshake.Headers.Where(h => !IsClients(h.Name))] };
        if (fields.Find("subprotocol") is not { } at || at.Name() is not { } protocol) return handshake;
        if (!protocol.Split(',').All(one => HttpToken.Is(one.Trim())))
            at.Refuse("a name such as chat.v1, or several with commas between them");
        var field = new TemplateField(Subprotocol, TextTemplate.Literal(protocol));
        return handshake with { Headers = [.. handshake.Headers.Where(h => !IsSubprotocol(h)), field] };
    }

    private static bool IsClients(string header) =>
        ClientsHeaders.Contains(header, StringComparer.OrdinalIgnoreCase);

    private static bool IsSubprotocol(TemplateField header) =>
        header.Name.Equals(Subprotocol, StringComparison.OrdinalIgnoreCase);

    // A list holds several messages.
    private List<RequestBody.Text> Sends(JsonValue at)
    {
        var messages = at.IsList
            ? at.Items("messages: strings, or objects that are sent as JSON")
            : [at];
        return [.. messages.Select(message => requests.TextBody(message)).OfType<RequestBody.Text>()];
    }

    private ResponseTest? Awaited(JsonValue at)
    {
        if (at.IsText(out _)) return texts.Text(at) is { } text ? new ResponseTest.BodyText(text) : null;
        if (at.IsObject) return Test(at);
        if (at.IsFlag) return at.Flag() == true ? WebSocketSpec.Any : null;
        at.Refuse("""a string that the message contains, true for any message, or { "json": "$.type" }""");
        return null;
    }

    // Without await, rules on a message are about the next one.
    private static StepSpec Awaiting(StepSpec step)
    {
        var webSocket = step.WebSocket!;
        var needsMessage = step.Extracts.Count > 0
            || step.Checks.Any(check => check.Test is not ResponseTest.Latency || webSocket.Sends.Count > 0);
        return webSocket.Awaits is null && needsMessage
            ? step with { WebSocket = webSocket with { Awaits = WebSocketSpec.Any } }
            : step;
    }

    private static void RefusePartsOfResponses(JsonValue rules)
    {
        foreach (var (_, rule) in rules.AnyFields("")!.InOrder)
        {
            if (!rule.IsObject) continue;
            foreach (var (name, value) in rule.AnyFields("")!.InOrder)
                if (OfResponses.Contains(name))
                    value.Fault("is not part of a WebSocket message; use text, json, regex or latency");
        }
    }
}
