using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes what the users of one workflow send.</summary>
/// <param name="job">Has its variables, data and <c>before</c> already.</param>
internal sealed class WorkflowWriter(Dice dice, RequestWriter requests, JsonObject job, JsonObject workflow)
{
    private readonly JsonObject _http = [];
    private readonly StepWriter _steps = new(dice, requests, (string)workflow["name"]!);

    /// <summary>Users without a pause would send thousands of requests.</summary>
    private bool NeedsPause =>
        workflow["iterations"] is null && (workflow["vus"] ?? workflow["stages"]?[0]!["vus"]) is not null;

    public void Write(IReadOnlyList<NamedValue> values)
    {
        var scope = new Scope(
            dice, [new("vu", ValueShape.Number), new("run", ValueShape.Number), .. values]);
        var hasValues = job["variables"] is not null || job["data"] is not null;
        if (dice.Uses("no steps", 2) && job["before"] is null) WriteRequest(hasValues ? scope : null);
        else WriteSteps(scope);
        workflow["http"] = _http;
    }

    /// <param name="scope">Null in a job without placeholders.</param>
    private void WriteRequest(Scope? scope)
    {
        var none = new Scope(dice, []);
        RequestWriter.HeadersOf(_http)[LoadJob.StepHeader] = (string)workflow["name"]!;
        if (scope is null && !dice.OneIn(4))
        {
            _http["url"] = "${TARGET}" + dice.Pick("/echo", "/items", "/refuse", "/cached/a", "/redirect");
            if (dice.OneIn(2)) requests.AddText(_http, none);
            if (dice.OneIn(2)) _http["method"] = dice.Pick("POST", "PUT", "GET");
            if (dice.Uses("expect", 4)) _http["expect"] = dice.Json("[200]", "[200,422,500]");
            if (dice.Uses("timeout", 5)) _http["timeout"] = dice.Duration(dice.Pick(150, 2000));
        }
        else
        {
            if (dice.OneIn(2)) scope = null;
            _steps.AddRequest(_http, scope ?? none, canRedirect: scope is not null);
            if (scope is not null) NameUsers();
            AddConnections(scope ?? none);
        }

        if (!NeedsPause) return;
        var url = (string)_http["url"]!;
        if (!url.Contains("wait=", StringComparison.Ordinal))
            _http["url"] = $"{url}{(url.Contains('?', StringComparison.Ordinal) ? '&' : '?')}wait=100";
        if ((string?)_http["method"] == "HEAD") _http.Remove("method");
    }

    private void WriteSteps(Scope scope)
    {
        NameUsers();
        AddShared(scope);
        AddConnections(scope);
        var steps = new JsonArray();
        if (dice.Uses("setup") || (job["data"]?["accounts"] is not null && !dice.OneIn(4)))
            AddSetup(scope, steps);
        else if (dice.Uses("choose", 4)) steps.Add(_steps.Doors());
        else if (dice.Uses("login")) steps.Add(_steps.Login(scope));
        var more = _steps.List(scope, dice.Between(1, 4), canChoose: true);
        foreach (var step in more) steps.Add(step!.DeepClone());
        var flow = new FlowWriter(dice, _steps);
        flow.AddLoops(steps, scope);
        new BranchWriter(dice, _steps, job).AddTo(steps, scope);
        if (NeedsPause && dice.Has("dead end", 6)) steps.Add(_steps.DeadEnd());
        workflow["steps"] = steps;
        if (NeedsPause) AddPause(steps);
        flow.AddCleanUp(steps);
    }

    private void AddPause(JsonArray steps)
    {
        var sure = steps.LastOrDefault(step =>
            (step!["if"] ?? step["choose"] ?? step["forEach"] ?? step["until"] ?? step["steps"]) is null)
            ?.AsObject();
        if (sure is null) steps.Add(sure = _steps.Visit("/cached/home"));
        _steps.AddThink(sure);
    }

    private void AddSetup(Scope scope, JsonArray steps)
    {
        var setup = _steps.List(scope, dice.Pick(0, 0, 1), canChoose: false);
        var hasDoors = dice.Uses("choose", 4);
        if (hasDoors) setup.Add(_steps.Doors());
        var login = _steps.Login(scope);
        setup.Add(login);
        workflow["setup"] = setup;
        if (hasDoors) workflow["setupAgain"] = dice.Json("{'after':'200ms'}");
        else if (dice.OneIn(2))
            workflow["setupAgain"] = dice.Json(
                "{'status':[401]}", "{'after':'700ms'}", "{'after':1.5,'status':[401,302,500]}");
        if (dice.Uses("shared session", 4))
        {
            login["extract"]![$"{FlowWriter.Made}Session"] = "$.token";
            RequestWriter.HeadersOf(_http)[FlowWriter.Session] = $"${{{FlowWriter.Made}Session}}";
        }

        if (!dice.Uses("renew")) return;
        var renew = _steps.Visit("/renew");
        renew["extract"] = new JsonObject { [login["extract"]!.AsObject().First().Key] = "$.token" };
        steps.Add(renew);
    }

    private void NameUsers()
    {
        var headers = RequestWriter.HeadersOf(_http);
        (headers[JobHeaders.User], headers[JobHeaders.Run]) = ("${vu}", "${run}");
    }

    private void AddShared(Scope scope)
    {
        requests.AddHeaders(_http, scope);
        requests.AddLogin(_http, scope);
        if (scope.Values.Exists(value => value.Name == "id") && dice.OneIn(2))
            RequestWriter.HeadersOf(_http)["X-Request-Id"] = "${id}";
        if (dice.Uses("expect", 4)) _http["expect"] = dice.Json("[200,204]", "[200,204,302,401,403,422]");
        if (dice.Uses("timeout", 5)) _http["timeout"] = dice.Duration(dice.Pick(700, 2000));
        if (dice.Uses("redirects")) _http["redirects"] = dice.Pick(1, 5);
    }

    private void AddConnections(Scope scope)
    {
        if (dice.Uses("version", 2))
        {
            var version = dice.Pick("2", "2", "2", "2", "auto", "1.1");
            _http["version"] = version;
            if (version != "1.1" && dice.OneIn(2)) _http["streams"] = dice.Pick(1, 2, 10);
        }

        if (_http["streams"] is null && dice.Uses("connectionPerRun", 8)) _http["connectionPerRun"] = true;
        if (dice.Uses("trace", 6)) _http["trace"] = dice.Pick("100%", "50%", "10%");
        if (dice.Uses("maxConnectionAge", 8)) _http["maxConnectionAge"] = dice.Duration(dice.Pick(300, 1000));
        if (dice.Uses("sourceAddresses", 8))
            _http["sourceAddresses"] = new JsonArray([.. WireConnection.OwnSources, "192.0.2.9"]);
        if (!dice.Uses("proxy", 6)) return;
        var password = scope.Values.Find(value => value.Name == "phrase")?.Placeholder ?? "open";
        _http["proxy"] = $"http://{(dice.OneIn(2) ? $"anna:{password}@" : "")}{LoadJob.Proxy}";
    }
}
