using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>Small scripts that differ in what they do in each run, and in what stands beside that.</summary>
internal static class ToolScripts
{
    public const string K6Get = "http.get(`${url}/${__VU}`);";
    public const string LocustGet = "self.client.get('/')";

    public static string? Usual(LoadTool tool) =>
        tool == LoadTool.K6 ? K6()
        : tool == LoadTool.Locust ? Locust()
        : tool == LoadTool.Artillery ? Artillery()
        : null;

    public static string FileOf(LoadTool tool) =>
        tool == LoadTool.K6 ? "s.js"
        : tool == LoadTool.Locust ? "s.py"
        : tool == LoadTool.Wrk ? "s.lua"
        : "s.yml";

    public static string K6(string run = K6Get, string options = "", string beside = "") => $$"""
        import http from 'k6/http';
        import { check, sleep } from 'k6';
        const url = __ENV.HYPERSCALE_URL;
        export const options = { {{options}} };
        export default function () { sleep(0.05); {{run}} }
        {{beside}}
        """;

    /// <summary>It ends after some runs, because a busy machine can take seconds for the first.</summary>
    public static string Locust(string run = LocustGet, string beside = "", string user = "HttpUser") => $"""
        import gevent, itertools, time
        from locust import FastHttpUser, HttpUser, LoadTestShape, constant, events, task
        runs, last = itertools.count(), 8
        class Visitor({user}):
            wait_time = constant(0.05)
            network_timeout = 0.5
            @task
            def visit(self):
                if next(runs) == last: gevent.spawn(self.environment.runner.quit)
                {run}
        {beside}
        """;

    public static string Artillery(string get = "", string config = "", string then = "") => $$"""
        config: { {{config}} }
        scenarios: [{ flow: [{ get: { url: /, {{get}} } }, {{then}}] }]
        """;
}
