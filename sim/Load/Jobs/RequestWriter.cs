using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes what a request carries: values in its URL, headers, a login, and a body.</summary>
internal sealed class RequestWriter(Dice dice, IDictionary<string, string> files)
{
    /// <summary>A header that follows from the body.</summary>
    public const string Signature = "X-Signature";

    public static JsonObject HeadersOf(JsonObject request) =>
        (request["headers"] ??= new JsonObject()).AsObject();

    /// <summary>What follows the name of a page that takes any path and query.</summary>
    public string Tail(Scope scope) => dice.Between(0, 5) switch
    {
        0 => $"/{scope.Any()}",
        1 => $"?q={scope.Any()}&n={scope.Number()}",
        2 => $"/a%20b/x{scope.Any()}/c?q=a+b{scope.Any()}",
        3 when dice.Has("nested") => $"?filter=%7B%22name%22:%22{scope.Any()}%22%7D",
        _ => "",
    };

    public void AddHeaders(JsonObject request, Scope scope)
    {
        if (!dice.Uses("headers", 2)) return;
        var (name, value) = dice.Between(0, 8) switch
        {
            0 => ("X-Note", $"say \"{scope.OneLine()}\""),
            1 => ("X-Filter", $"{{\"name\": \"{scope.OneLine()}\"}}"),
            2 or 6 => ("Cookie", $"{dice.Pick("theme", "hop", "own")}={scope.OneLine()}; lang=en"),
            3 => (dice.Pick("Accept", "accept"), dice.Pick("*/*", "text/event-stream, */*")),
            4 => ("User-Agent", "shopper/1.0"),
            5 when dice.Has("close") => ("Connection", "close"),
            _ => ("Idempotency-Key", scope.OneLine()),
        };
        HeadersOf(request)[name] = value;
    }

    public void AddLogin(JsonObject request, Scope scope)
    {
        if (!dice.Uses("auth")) return;
        var way = dice.Between(0, 2);
        if (way == 0) request["auth"] = new JsonObject { ["basic"] = $"anna:{scope.Any()}" };
        else if (way == 1) request["auth"] = new JsonObject { ["bearer"] = $"b{scope.OneLine()}" };
        else HeadersOf(request)["Authorization"] = $"Key k{scope.OneLine()}";
    }

    public void AddBody(JsonObject request, Scope scope)
    {
        var kind = dice.Between(0, 10);
        if (kind == 0) request["body"] = Tree(scope);
        else if (kind == 1) request["form"] = Form(scope);
        else if (kind == 2) request["multipart"] = Parts(scope);
        else if (kind == 3) request["bodyFile"] = File();
        else AddText(request, scope);
        if (scope.Values.Count > 0 && dice.Uses("signature", 4))
            HeadersOf(request)[Signature] = "${hmacSha256('key', body())}";
        if (dice.OneIn(2)) request["method"] = dice.Pick("POST", "POST", "PUT", "patch", "DELETE");
    }

    public void AddText(JsonObject request, Scope scope)
    {
        var (type, text) = dice.Between(0, 10) switch
        {
            0 or 1 => ("application/json", JsonText(scope)),
            2 => ("application/x-ndjson", $"{{\"a\": \"{scope.Any()}\"}}\n{{\"b\": {scope.Number()}}}\n"),
            3 or 4 => (dice.Pick("application/xml", "text/xml; charset=utf-8"), Xml(scope)),
            5 => ("application/x-www-form-urlencoded", $"a={scope.Any()}&k{scope.OneLine()}=b+c"),
            6 => ("text/csv", $"id,note,more\n1,{scope.Any()},\"x {scope.Any()}\"\n"),
            7 or 8 => ("application/graphql", GraphQl(scope)),
            9 => ("text/html", $"<p title=\"{scope.Any()}\">{scope.Any()}</p>"),
            _ => ("text/plain", $"note: {scope.Any()} is \"{scope.Any()}\""),
        };
        // The type of a body with only constants is found before the run.
        if (scope.Values.Exists(value => value.Name == "line") && dice.Has("constant body", 6))
            (type, text) = ("application/json", "{\"any\": ${line}}");
        request["body"] = text;
        var tellsItself = type == "text/plain" || (text[0] is '{' or '<' && type != "text/html");
        if (!tellsItself || dice.OneIn(2)) HeadersOf(request)["Content-Type"] = type;
    }

    /// <summary>A message of a WebSocket.</summary>
    public JsonNode Message(Scope scope) => dice.Between(0, 3) switch
    {
        0 => new JsonObject { ["say"] = scope.Any() },
        1 => JsonText(scope),
        2 => Xml(scope),
        _ => (JsonNode)$"hello {scope.Any()}",
    };

    private static string Xml(Scope scope) =>
        $"<order note=\"{scope.Any()}\" by='{scope.Any()}'><name>{scope.Any()}</name>"
        + $"<raw><![CDATA[{scope.Any()}]]></raw></order>";

    private static string GraphQl(Scope scope) =>
        $"query {{ find(name: \"{scope.Any()}\", tag: \"#{scope.Any()}\", "
        + $"first: {scope.Number()}) {{ id }} }}";

    private static string JsonText(Scope scope) =>
        $"{{\"name\": \"a {scope.Any()}\", \"n\": {scope.Number()}, "
        + $"\"any\": {(scope.Values.Count == 0 ? "null" : scope.Find(ValueShape.Json) ?? scope.Any())}}}";

    private string Inner(Scope scope) => !dice.Uses("nested", 2)
        ? scope.Any()
        : dice.Pick<Func<Scope, string>>(JsonText, Xml, GraphQl)(scope);

    private JsonNode Tree(Scope scope) => dice.OneIn(4)
        ? new JsonArray(scope.Any(), 1, null)
        : new JsonObject
        {
            ["query"] = Inner(scope),
            ["list"] = new JsonArray(true, 1.5m, new JsonObject { ["deep"] = $"<{scope.Any()}" }),
            ["typed"] = scope.Values.Count > 0 && dice.Has("typed", 2)
                ? $"${{json({(scope.Find(ValueShape.Json) ?? scope.Any())[2..^1]})}}"
                : null,
            ["price"] = scope.Values.Count > 0 ? "$${price}" : "none",
        };

    private JsonObject Form(Scope scope) => new()
    {
        ["user"] = scope.Any(),
        ["a b&c"] = Inner(scope),
        ["count"] = dice.Has("form lists") ? new JsonArray(3, scope.Any()) : 3,
    };

    private JsonArray Parts(Scope scope)
    {
        JsonArray parts = [new JsonObject { ["name"] = "note", ["text"] = Inner(scope) }];
        if (dice.OneIn(2))
            parts.Add(new JsonObject
            {
                ["name"] = "meta",
                ["text"] = JsonText(scope),
                ["type"] = dice.Pick("application/json", "text/plain"),
            });
        if (dice.OneIn(2))
            parts.Add(new JsonObject { ["name"] = "upload", ["file"] = File(), ["type"] = "image/png" });
        return parts;
    }

    private string File()
    {
        var isLarge = dice.Uses("uploads", 6);
        var name = isLarge ? "large.bin" : "order.json";
        files[name] = isLarge ? new string('u', 150_000) : "{\"note\": \"${vu} Köln\"}\r\n--\r\n";
        if (dice.Has("padded files", 2)) files[name] = files[name].PadRight(20_000);
        return name;
    }
}
