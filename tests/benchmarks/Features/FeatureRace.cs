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

    public IterationCost RunOurs(string program, Feature feature) =>
        Measure(program, feature, (steps, isOnce) =>
        {
            var job = Path.Combine(folder, "job.yaml");
            var load = isOnce ? $"iterations: {Users}" : $"duration: {seconds}s";
            File.WriteAllText(job, $$"""
                name: feature
                workflows: [{ name: w, kind: http, vus: {{Users}}, {{load}}, steps: [{{Fill(steps.Steps)}}] }]
                thresholds: [errorRate <= 0]
                """);
            var cost = ProgramCost.Measure(program, "run", job, "--json", "--out", folder);
            var report = JsonSerializer.Deserialize(cost.Output, ApiJson.Compact.ReportJson)!;
            return (cost, report.Totals.Iterations!.Completed);
        });

    public IterationCost RunK6(Feature feature) => Measure("k6", feature, (steps, isOnce) =>
    {
        var script = Path.Combine(folder, "script.js");
        var load = isOnce ? $"iterations: {Users}" : $"duration: '{seconds}s'";
        var file = steps.OfK6.Contains("file", StringComparison.Ordinal) ? "open('items.json', 'b')" : "null";
        File.WriteAllText(script, $$"""
            import http from 'k6/http';
            import ws from 'k6/ws';
            import { check } from 'k6';
            import { sha256 } from 'k6/crypto';
            export const options = { vus: {{Users}}, {{load}},
              thresholds: { checks: ['rate==1'], http_req_failed: ['rate==0'] } };
            const file = {{file}}, dropped = { responseType: 'none' }, worked = { worked: found => !!found };
            const template = open('template.json');
            const echo = (url, count) => ws.connect(url, socket => {
              socket.on('open', () => socket.send(`n${__VU}`));
              socket.on('message', text => text.includes(`n${__VU}`) && --count > 0
                ? socket.send(`n${__VU}`) : socket.close());
            }).status === 101;
            export default function () { check({{Fill(steps.OfK6)}}, worked); }
            export const handleSummary = data => ({ stdout: `${data.metrics.iterations.values.count}` });
            """);
        var cost = ProgramCost.Measure("k6", "run", "--quiet", "--no-usage-report", "--address=", script);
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
