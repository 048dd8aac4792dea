using System.Globalization;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Runs wrk, h2load and k6, and reads their reports.</summary>
internal static class OtherGenerators
{
    private const string Time = @"([\d.]+)(us|ms|s)";

    public static LoadFigures Wrk(
        Launcher launcher, string url, int connections, int seconds, int threads = 1)
    {
        var text = launcher.Run(
            "wrk", $"-t{threads}", $"-c{connections}", $"-d{seconds}", "--timeout", "10s", "--latency", url);
        var errors = Regex.Matches(text, @"(?:connect|read|write|timeout|responses:) (\d+)");
        return new LoadFigures(
            (long)Number(text, @"(\d+) requests in"), Number(text, @"Requests/sec:\s+([\d.]+)"))
        {
            P50Ms = Ms(text, $@" 50%\s+{Time}"),
            P99Ms = Ms(text, $@" 99%\s+{Time}"),
            Errors = (long)errors.Sum(Number),
        };
    }

    public static LoadFigures H2load(
        Launcher launcher, string url, int connections, int seconds, int threads = 1)
    {
        var text = launcher.Run("h2load", $"-t{threads}", "-m1", $"-c{connections}", $"-D{seconds}", url);
        _ = Find(text, "Application protocol: h2");
        return new LoadFigures((long)Number(text, @"(\d+) done"), Number(text, @"([\d.]+) req/s"))
        {
            Errors = (long)Number(text, @"(\d+) failed"),
        };
    }

    /// <param name="script">Where its script can be written.</param>
    /// <param name="url">A template of JavaScript.</param>
    /// <param name="think">Seconds that a user waits after each request. The end cuts them short.</param>
    public static LoadFigures K6(
        Launcher launcher, string url, int users, int seconds, string script, int think = 0) => K6Iterating(
        launcher, $"http.get(`{url}`);", users, seconds, script, think);

    /// <param name="iteration">Statements of JavaScript.</param>
    public static LoadFigures K6Iterating(
        Launcher launcher, string iteration, int users, int seconds, string script, int think = 0)
    {
        File.WriteAllText(script, $$"""
            import http from 'k6/http';
            import { check, sleep } from 'k6';
            export const options = {
              scenarios: { load: { executor: 'constant-vus', vus: {{users}}, duration: '{{seconds}}s',
                gracefulStop: '{{(think > 0 ? 0 : 30)}}s' } },
              discardResponseBodies: true, summaryTrendStats: ['med', 'p(99)'] };
            export default function () { {{iteration}} if ({{think}}) sleep({{think}}); }
            export function handleSummary({ metrics: m }) {
              const t = m.http_req_duration.values;
              return { stdout: `requests ${m.http_reqs.values.count} failed ${m.http_req_failed.values.passes}
                p50 ${t.med} p99 ${t['p(99)']}` };
            }
            """);
        var text = launcher.Run(
            "k6", "run", "--quiet", "--no-usage-report", "--address=",
            $"--log-output={(think > 0 ? "none" : "stderr")}", script);
        var requests = Number(text, @"requests (\d+)");
        return new LoadFigures((long)requests, requests / seconds)
        {
            P50Ms = Number(text, @"p50 ([\d.]+)"),
            P99Ms = Number(text, @"p99 ([\d.]+)"),
            Errors = (long)Number(text, @"failed (\d+)"),
        };
    }

    private static Match Find(string text, string pattern) =>
        Regex.Match(text, pattern) is { Success: true } match
            ? match
            : throw new InvalidOperationException($"this report has no '{pattern}':\n{text}");

    private static double Number(string text, string pattern) => Number(Find(text, pattern));

    private static double Number(Match match) =>
        double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);

    private static double Ms(string text, string pattern)
    {
        var match = Find(text, pattern);
        return Number(match) * match.Groups[2].Value switch { "us" => 0.001, "ms" => 1, _ => 1000 };
    }
}
