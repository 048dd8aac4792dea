using System.Globalization;
using System.Text.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Benchmarks.Features;

/// <summary>The CPU of one iteration, without that of the program's start, and the memory.</summary>
internal readonly record struct IterationCost(double Microseconds, double Mebibytes);

/// <summary>Runs a feature with the whole program, and then with k6, against the same nginx.</summary>
/// <param name="folder">Has the drawn bodies, and gets the job and the script.</param>
/// <param name="url">Of that folder.</param>
internal sealed class FeatureRace(string folder, string url, string root, string echo, int seconds)
{
    private const int Users = 4;

    private readonly Dictionary<string, double> _starts = [];

    private string Log => Path.Combine(folder, "requests.jsonl");

    public IterationCost RunOurs(string program, Feature feature) =>
        Measure(program, feature, (steps, isOnce) =>
        {
            var job = Path.Combine(folder, "job.yaml");
            var load = isOnce ? $"iterations: {Users}"
                : steps.IsStaged ? $"stages: [{{ name: peak, duration: {seconds}s, vus: {Users} }}]"
                : $"duration: {seconds}s";
            var limit = steps.IsStaged ? ", { condition: p95Ms < 500, step: '*', stage: peak }" : "";
            var data = steps.Steps.Contains("${rows}", StringComparison.Ordinal) ? "rows: rows.json" : "";
            File.WriteAllText(job, $$"""
                name: feature
                workflows: [{ name: w, kind: http, vus: {{Users}}, {{load}}, steps: [{{Fill(steps.Steps)}}] }]
                thresholds: [errorRate <= 0{{limit}}]
                data: { {{data}} }
                """);
            string[] log = steps.IsLogged ? ["--requests", Log] : [];
            var cost = ProgramCost.Measure(program, ["run", job, "--json", "--out", folder, .. log]);
            var report = JsonSerializer.Deserialize(cost.Output, ApiJson.Compact.ReportJson)!;
            return (cost, report.Totals.Iterations!.Completed);
        });

    public IterationCost RunK6(Feature feature) => Measure("k6", feature, (steps, isOnce) =>
    {
        var script = Path.Combine(folder, "script.js");
        var load = isOnce ? $"iterations: {Users}" : $"duration: '{seconds}s'";
        var file = steps.OfK6.Contains("file", StringComparison.Ordinal) ? "open('items.json', 'b')" : "null";
        var limit = steps.IsStaged ? "'http_req_duration{stage:peak}': ['p(95)<500']" : "";
        File.WriteAllText(script, $$"""
            import http from 'k6/http';
            import ws from 'k6/ws';
            import { check } from 'k6';
            import { sha256 } from 'k6/crypto';
            export const options = { vus: {{Users}}, {{load}},
              thresholds: { checks: ['rate==1'], http_req_failed: ['rate==0'], {{limit}} } };
            const file = {{file}}, dropped = { responseType: 'none' }, worked = { worked: found => !!found };
            const template = open('template.json');
            const echo = (url, count) => ws.connect(url, socket => {
              socket.on('open', () => socket.send(`n${__VU}`));
              socket.on('message', text => text.includes(`n${__VU}`) && --count > 0
                ? socket.send(`n${__VU}`) : socket.close());
            }).status === 101;
            const echoBytes = (url, count) => ws.connect(url, socket => {
              const send = () => socket.sendBinary(new Uint8Array([110, __VU]).buffer);
              socket.on('open', send);
              socket.on('binaryMessage', () => --count > 0 ? send() : socket.close());
            }).status === 101;
            const rows = JSON.parse(open('rows.json')).map(row => JSON.stringify(row));
            const tagged = { responseType: 'none', tags: { stage: 'peak' } };
            export default function () { check({{Fill(steps.OfK6)}}, worked); }
            export const handleSummary = data => ({ stdout: `${data.metrics.iterations.values.count}` });
            """);
        string[] log = steps.IsLogged ? ["--out", $"json={Log}"] : [];
        var cost = ProgramCost.Measure(
            "k6", ["run", "--quiet", "--no-usage-report", "--address=", .. log, script]);
        return (cost, long.Parse(cost.Output, CultureInfo.InvariantCulture));
    });

    private IterationCost Measure(
        string program, Feature feature, Func<Feature, bool, (ProgramCost Cost, long Iterations)> run)
    {
        if (!_starts.TryGetValue(program, out var start))
            _starts[program] = start = run(Feature.All[0], true).Cost.CpuMicroseconds;

        var (cost, iterations) = run(feature, false);
        return new IterationCost((cost.CpuMicroseconds - start) / iterations, cost.Mebibytes);
    }

    private string Fill(string text) => text
        .Replace("@/", url, StringComparison.Ordinal)
        .Replace("ROOT", root, StringComparison.Ordinal)
        .Replace("ECHO", echo, StringComparison.Ordinal);
}
