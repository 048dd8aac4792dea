using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes the steps of one workflow, or those of <c>before</c> or <c>after</c>.</summary>
internal sealed class StepWriter(Dice dice, RequestWriter requests, string workflow)
{
    private int _steps;
    private int _rules;

    public JsonArray List(Scope scope, int count, bool canChoose)
    {
        var steps = new JsonArray();
        for (var index = 0; index < count; index++)
        {
            if (canChoose && dice.Uses("choose", 4)) steps.Add(Choice(scope));
            else if (dice.Uses("webSocket", 6)) Chat(scope).ForEach(steps.Add);
            else steps.Add(Step(scope));
        }

        return steps;
    }

    public JsonObject Login(Scope scope)
    {
        var step = Visit("/login");
        var account = scope.Values.Find(value => value.Name == "accounts.note")?.Placeholder;
        step["form"] = new JsonObject { ["user"] = account ?? scope.Any(), ["password"] = scope.Any() };
        if (dice.OneIn(3))
            step["check"] = new JsonObject { ["logged in"] = dice.Json(PageRules.Login.Checks) };
        AddExtract(step, scope, PageRules.Login);
        return step;
    }

    /// <summary>A request to any page, without what only steps have.</summary>
    public PageRules AddRequest(JsonObject request, Scope scope, bool canRedirect)
    {
        var (path, rules) = Page(request, scope, canRedirect);
        var origin = dice.Uses("hosts") ? $"http://{dice.Pick(LoadJob.Hosts)}" : "${TARGET}";
        request["url"] = origin + path;
        requests.AddHeaders(request, scope);
        if (request["auth"] is null) requests.AddLogin(request, scope);
        if (dice.Uses("expect", 4)) request["expect"] = dice.Json("[200]", "[200,204,302,401,422,500]");
        if (dice.Uses("timeout", 5)) request["timeout"] = dice.Duration(dice.Pick(150, 700, 2000));
        return rules;
    }

    public JsonObject Visit(string path)
    {
        var step = Named();
        step["url"] = "${TARGET}" + path;
        return step;
    }

    /// <summary>A step that fails before its last request, so that no run succeeds.</summary>
    public JsonObject DeadEnd()
    {
        var step = Visit("/nowhere");
        step["repeat"] = 2;
        return step;
    }

    /// <summary>A choice with even chances. A few draws show whether it is fair.</summary>
    public JsonObject Doors()
    {
        var lists = Enumerable.Range(1, 6).Select(door =>
            new JsonObject { ["weight"] = 1, ["steps"] = new JsonArray(Visit($"/cached/door{door}")) });
        return new JsonObject { ["choose"] = new JsonArray([.. lists]) };
    }

    public void AddThink(JsonObject step)
    {
        var milliseconds = dice.Pick(150, 250, 400, 1100);
        step["think"] = dice.OneIn(2)
            ? dice.Duration(milliseconds)
            : new JsonArray(dice.Duration(milliseconds), dice.Duration(2 * milliseconds));
    }

    private JsonObject Named() => new()
    {
        ["name"] = $"s{++_steps}",
        ["headers"] = new JsonObject { [LoadJob.StepHeader] = $"{workflow}/s{_steps}" },
    };

    public JsonObject Step(Scope scope)
    {
        var step = Named();
        if (dice.Uses("if")) step["if"] = Condition(scope);
        var rules = dice.Uses("stream", 5) ? AddStream(step) : AddRequest(step, scope, canRedirect: true);
        if (dice.Uses("repeat")) step["repeat"] = dice.Between(2, 3);
        if (dice.Uses("think", 2)) AddThink(step);
        AddRules(step, scope, rules);
        // A link of a step that was left out would be empty.
        if (step["if"] is not null) scope.Values.RemoveAll(value => value.Shape == ValueShape.Link);
        return step;
    }

    private (string Path, PageRules Rules) Page(JsonObject request, Scope scope, bool canRedirect)
    {
        if (scope.Find(ValueShape.Link) is { } link && dice.OneIn(2)) return (link, PageRules.Any);
        if (scope.Find(ValueShape.Token) is { } token && dice.OneIn(2))
        {
            if (dice.OneIn(2)) request["auth"] = new JsonObject { ["bearer"] = token };
            return (dice.OneIn(8) ? "/logout" : "/account", PageRules.Any);
        }

        if (dice.Uses("bodies", 2)) return Upload(request, scope);
        if (canRedirect && dice.Uses("redirects")) return (Redirect(request, scope), PageRules.Any);
        if (dice.Uses("cookies")) return ("/cookies", PageRules.Cookies);
        if (dice.Uses("html", 4))
            return ("/page" + Coding("header", "inside", "none", "mark"), PageRules.Html);
        if (dice.Uses("xml", 4)) return ("/feed" + Coding("header", "inside", "mark"), PageRules.Xml);
        if (dice.Uses("json", 2)) return ("/items" + Coding("wrong", "mark"), PageRules.Items);
        if (dice.Uses("odd pages", 5))
            return (dice.Pick("/large", "/nowhere", "/echo?wait=900", "/account"), PageRules.Any);
        if (dice.OneIn(3))
        {
            if (dice.OneIn(3)) request["method"] = dice.Pick("HEAD", "get", "OPTIONS", "POST");
            return ("/cached" + requests.Tail(scope), PageRules.Any);
        }

        return Upload(request, scope);
    }

    private (string Path, PageRules Rules) Upload(JsonObject request, Scope scope)
    {
        requests.AddBody(request, scope);
        return ((dice.Uses("refusals") ? "/refuse" : "/echo") + requests.Tail(scope), PageRules.Any);
    }

    private string Coding(params string[] charsets)
    {
        List<string> query = [];
        if (dice.Uses("charsets")) query.Add($"charset={dice.Pick(charsets)}");
        if (dice.Uses("packing")) query.Add($"pack={dice.Pick("gzip", "deflate", "br", "br-gzip")}");
        return query.Count == 0 ? "" : "?" + string.Join('&', query);
    }

    private string Redirect(JsonObject request, Scope scope)
    {
        if (!dice.OneIn(4)) request["redirects"] = dice.Pick(0, 1, 3, 3, 3);
        if (dice.OneIn(2)) requests.AddBody(request, scope);
        var codes = Enumerable.Range(0, dice.Between(1, 3)).Select(_ => dice.Pick(301, 302, 303, 307, 308));
        var to = dice.Pick(
            "/echo", "echo/near", "/cookies", "/account", "//cdn.shop.test/echo", "http://other.test/echo",
            "http://other.test/redirect?to=http://shop.test/echo", "myapp:home");
        return $"/redirect?codes={string.Join('-', codes)}&to={Uri.EscapeDataString(to)}";
    }

    private PageRules AddStream(JsonObject step)
    {
        var format = dice.Pick(null, null, "events", "lines", "chunks");
        var stream = new JsonObject();
        if (format is not null) stream["format"] = format;
        if (format is null or "events" && dice.OneIn(2)) stream["until"] = dice.Json(PageRules.Untils);
        if (format != "chunks" && dice.OneIn(2)) stream["events"] = dice.Pick(1, 1, 1, 2, 3, 5);
        if (dice.OneIn(5)) stream["duration"] = dice.Duration(dice.Pick(60, 5000));
        step["url"] = "${TARGET}" + (format is null or "events" ? "/events" : "/lines");
        step["stream"] = stream.Count == 0 ? true : stream;
        if (format is null or "events") return PageRules.Events;
        return format == "lines" ? PageRules.Lines : PageRules.Chunks;
    }

    private void AddRules(JsonObject step, Scope scope, PageRules rules)
    {
        var checks = new JsonObject();
        var most = rules == PageRules.Items && dice.Has("many checks", 2) ? 12
            : dice.Has("checks", 2) ? 2 : 0;
        for (var count = dice.Between(0, most); count > 0; count--)
        {
            var from = rules != PageRules.Message && dice.OneIn(4) ? PageRules.Any : rules;
            checks[$"c{++_rules}"] = Rule(dice.Pick(from.Checks), scope);
            if (dice.Uses("soft", 4)) checks[$"c{_rules}"]!["soft"] = true;
        }

        if (checks.Count > 0) step["check"] = checks;
        // The rules of a step cannot name what the step itself extracts.
        var before = scope.Copy();
        var extracts = rules == PageRules.Any ? dice.Between(-4, 1) : dice.Between(0, 2);
        for (; extracts > 0; extracts--) AddExtract(step, scope, rules, before);
    }

    private void AddExtract(JsonObject step, Scope scope, PageRules rules, Scope? known = null)
    {
        var (shape, rule) = dice.Pick(rules.Extracts);
        // No header of another workflow would show which match it was.
        if (workflow == "before" && rule.Contains("random", StringComparison.Ordinal)) return;
        var name = $"{workflow}v{++_rules}";
        (step["extract"] ??= new JsonObject())[name] = Rule(rule, known ?? scope);
        scope.Values.Add(new NamedValue(name, shape));
    }

    private JsonNode Rule(string rule, Scope scope) =>
        dice.Json(rule.Replace("#N", scope.Number(), StringComparison.Ordinal));

    private string Condition(Scope scope) => dice.Between(0, 9) switch
    {
        0 => $"{Comparison(scope)} and not ({Comparison(scope)} or {Comparison(scope)})",
        1 => $"{Comparison(scope)} || {Comparison(scope)} && !({Comparison(scope)})",
        _ => Comparison(scope),
    };

    private string Comparison(Scope scope) => dice.Between(0, 6) switch
    {
        0 => "${run} % 2 == 1",
        1 => $"{scope.Number()} {dice.Pick("<", "<=", ">", ">=", "!=", "==")} {dice.Pick(2, 3, 10)}",
        2 => $"{scope.Any()} {dice.Pick("==", "!=", "!=")} {dice.Pick("plain", "null", "''", "'10'", "7")}",
        3 => scope.Find(ValueShape.Json) ?? "${vu} != 2",
        _ => scope.Any(),
    };

    private JsonObject Choice(Scope scope)
    {
        var lists = Enumerable.Range(0, dice.Between(1, 3)).Select(index => new JsonObject
        {
            ["weight"] = index == 0 ? dice.Pick(1, 70) : dice.Pick(0, 1, 30),
            ["steps"] = List(scope.Copy(), dice.Between(index == 0 ? 1 : 0, 2), canChoose: false),
        });
        return new JsonObject { ["choose"] = new JsonArray([.. lists]) };
    }

    private List<JsonObject> Chat(Scope scope)
    {
        var open = Named();
        var socket = new JsonObject { ["url"] = dice.Pick("${TARGET}/chat", "ws://cdn.shop.test/chat") };
        open.Remove("headers", out var headers);
        (socket["headers"], open["webSocket"]) = (headers, socket);
        requests.AddLogin(socket, scope);
        if (dice.OneIn(3)) socket["subprotocol"] = "chat.v1";
        if (dice.OneIn(2)) socket["await"] = "welcome";
        else if (dice.OneIn(2)) AddTalk(open, socket, scope);
        List<JsonObject> steps = [open];
        for (var count = dice.Between(0, 2); count > 0; count--)
        {
            var step = new JsonObject { ["name"] = $"s{++_steps}", ["webSocket"] = new JsonObject() };
            AddTalk(step, step["webSocket"]!.AsObject(), scope);
            if (dice.Uses("repeat", 4)) step["repeat"] = 2;
            if (dice.Uses("think", 2)) AddThink(step);
            steps.Add(step);
        }

        return steps;
    }

    private void AddTalk(JsonObject step, JsonObject socket, Scope scope)
    {
        if (dice.OneIn(6))
        {
            socket["send"] = "page";
            socket["await"] = dice.Json(
                "{'css':'#done'}", "{'xpath':'//p'}", "{'css':'p','attribute':'class','is':'note'}");
            return;
        }

        socket["send"] = dice.OneIn(4)
            ? new JsonArray(requests.Message(scope), requests.Message(scope))
            : requests.Message(scope);
        if (dice.OneIn(5)) return;
        socket["await"] = dice.Json(PageRules.Awaits);
        socket["timeout"] = dice.Duration(dice.Pick(700, 2000));
        AddRules(step, scope, PageRules.Message);
    }
}
