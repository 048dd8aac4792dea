using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

/// <summary>A real Prometheus scrapes real nodes.</summary>
public sealed class PrometheusTests : IDisposable
{
    private const string Job = """
        name: shop
        workflows:
          - { name: visit, kind: http, rate: 50, duration: 20s, workers: 2,
              steps: [{ name: list, url: "${TARGET}/a" }, { name: pay, url: "${TARGET}/b" }] }
          - { name: browse, kind: http, vus: 3, duration: 20s, steps: [{ url: "${TARGET}/c", think: 100ms }] }
        """;

    private static readonly string Packaging = Path.Combine(Examples.Directory, "..", "packaging");

    private readonly string _folder = Directory.CreateTempSubdirectory("prometheus-").FullName;
    private readonly HttpClient _http = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Take()}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(Explicit = true)]
    public async Task Its_sums_equal_the_report_although_the_leading_gate_is_killed()
    {
        Missing.SkipWhen(ProgramSearch.Find("promtool") is null, "Prometheus is not installed");
        using var target = new ScriptedTarget(
            one => ScriptedResponse.Status(one.Number % 10 == 0 ? 500 : 200));
        await using var cluster = await ProcessCluster.StartAsync();
        await using var prometheus = await StartAsync(cluster);
        string[] gates = [.. cluster.Urls.SelectMany(url => new[] { "--gate", url })];
        await using var run = CliProcess.Start(
            ["run", Saved("job.yaml", Job), "--target", target.Url, "--json", "--out", _folder, .. gates]);
        await WaitFor.TrueAsync(async () => await ValueAsync("sum(hyperscale_load_requests_total)") > 600);

        await JudgeWhileItRunsAsync(cluster);
        var leader = (string)(await AskAsync("hyperscale_load_users"))[0]!["metric"]!["instance"]!;
        await cluster.KillAsync($"gate-{cluster.Urls.ToList().IndexOf($"http://{leader}") + 1}");
        var totals = JsonNode.Parse((await run.EndAsync()).Out)!["totals"]!;

        await WaitFor.TrueAsync(async () => await ValueAsync("sum(hyperscale_load_users)") == 0);
        await Task.Delay(TimeSpan.FromSeconds(3), Cancellation);
        var (requests, errors) = ((double)totals["requests"]!, (double)totals["errors"]!);
        Assert.Equal(target.Requests.Count, requests);
        Assert.Equal(
            (requests, errors, requests, requests, 2),
            (await TotalAsync("requests_total"), await TotalAsync("errors_total"),
                await TotalAsync("request_duration_seconds_count"),
                await ValueAsync("sum(hyperscale_load_requests_total)"),
                (await AskAsync("count by (instance) (last_over_time(hyperscale_load_users[5m]))")).Count));
        Assert.Equal(0, await ValueAsync("sum(resets(hyperscale_load_request_duration_seconds_bucket[5m]))"));
        TestContext.Current.SendDiagnosticMessage($"{requests} requests, {errors} errors");

        const string Failing = "{ name: f, retryBudget: 0, workflows: "
            + "[{ name: w, kind: exec, duration: 5s, exec: { command: ['false'] } }] }";
        Assert.Equal((int)ExitCode.JobFailed, (await CliProcess.RunAsync(
            ["submit", Saved("failing.yaml", Failing), "--wait", .. gates])).Code);
        await WaitFor.TrueAsync(async () => await ValueAsync("ALERTS{alertname='HyperscaleJobFailed'}") == 1);
    }

    [Fact(Explicit = true)]
    public async Task It_verifies_every_role_and_alerts_until_the_certificates_are_renewed()
    {
        Missing.SkipWhen(ProgramSearch.Find("promtool") is null, "Prometheus is not installed");
        using var bundles = new SetupFolder();
        var (manager, worker, joined) = (FreePorts.Take(), FreePorts.Take(), FreePorts.Take());
        var cluster = $$"""
            clusterId: test
            gates: { g: { host: "127.0.0.1:{{FreePorts.Take()}}", httpPort: {{new Uri(bundles.Url).Port}} } }
            datacenters:
              east:
                managers: { m: { host: "127.0.0.1:{{FreePorts.Take()}}", httpPort: {{manager}} } }
                workers: { w: { host: 127.0.0.1, httpPort: {{worker}}, cores: 1 } }
            joinTokens: { fleet: { datacenter: east, validFor: 400d } }
            """;
        await bundles.SetUpAsync(cluster, new LaterTime(days: -360));
        await using var host = CliProcess.Start("up", bundles.Host, "--init");
        await using var fleet = CliProcess.Start(
            "worker", "--join", bundles.Url, "--token", bundles.TextOf("join/fleet.token"),
            "--http", $"127.0.0.1:{joined}");
        string[] scrapes =
        [
            Scrape(new Uri(bundles.Url).Port, "ca"), Scrape(manager, "ca"), Scrape(worker, "ca"),
            Scrape(worker, "ca", NodeHosts.OfNodes), Scrape(joined, "workers"),
            Scrape(joined, "workers", NodeHosts.OfJoined),
        ];
        await using var prometheus = await StartAsync(string.Join(", ", scrapes), scrapes.Length);

        const string Alert = "ALERTS{alertname='HyperscaleCertificateEnds'}";
        await WaitFor.TrueAsync(async () => await ValueAsync("max(hyperscale_certificates_ending)") == 3);
        await WaitFor.TrueAsync(async () => await ValueAsync(Alert) == 1);
        Assert.Equal(5, await ValueAsync(
            "round((hyperscale_certificate_end_timestamp_seconds{node='g'} - time()) / 86400)"));
        var status = await bundles.AskAsync("status", "--cluster");
        Assert.Contains("3 nodes need new certificates", status, StringComparison.Ordinal);
        await bundles.SetUpAsync(cluster);
        await WaitFor.TrueAsync(async () => await ValueAsync(Alert) is null);

        string Scrape(int port, string authority, string name = "") => $$"""
            { job_name: '{{port}}{{name}}', scheme: https,
              static_configs: [{ targets: ['127.0.0.1:{{port}}'] }],
              authorization: { credentials_file: '{{bundles.PathOf("private/tokens/admin")}}' },
              tls_config: { ca_file: '{{bundles.PathOf($"clients/admin/{authority}.crt")}}',
                            server_name: '{{name}}' } }
            """;
    }

    private static async Task<string> PromtoolAsync(string input, params string[] arguments)
    {
        using var tool = Process.Start(new ProcessStartInfo("promtool", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        await tool.StandardInput.WriteAsync(input);
        tool.StandardInput.Close();
        var faults = await tool.StandardError.ReadToEndAsync(Cancellation);
        await tool.WaitForExitAsync(Cancellation);
        return $"{tool.ExitCode}{faults}";
    }

    private async Task JudgeWhileItRunsAsync(ProcessCluster cluster)
    {
        Assert.Equal("0", await PromtoolAsync("", "check", "rules", Path.Combine(Packaging, "alerts.yml")));
        foreach (var url in cluster.Urls)
        {
            var metrics = await _http.GetStringAsync($"{url}/metrics", Cancellation);
            Assert.Equal("0", await PromtoolAsync(metrics, "check", "metrics"));
        }

        // The job has no slo, so there are no samples.
        Assert.Empty(await AskAsync("hyperscale_slo_p95_seconds == 0"));
        Assert.Equal(3, await ValueAsync("sum(hyperscale_load_users{workflow='browse'})"));
        var dashboard = await File.ReadAllTextAsync(Path.Combine(Packaging, "grafana.json"), Cancellation);
        var queries = JsonNode.Parse(dashboard)!["panels"]!.AsArray()
            .Select(panel => (string?)panel!["targets"]?[0]!["expr"] ?? "")
            .Where(query => query.Contains("$job", StringComparison.Ordinal))
            .Select(query => query.Replace("$job", "shop", StringComparison.Ordinal)
                .Replace("$__rate_interval", "5s", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(queries);
        foreach (var query in queries) Assert.True(await ValueAsync($"sum({query})") > 0, query);
    }

    private Task<CliProcess> StartAsync(ProcessCluster cluster)
    {
        var gates = string.Join(", ", cluster.Urls.Select(url => $"'{new Uri(url).Authority}'"));
        return StartAsync(
            $$"""{ job_name: gates, static_configs: [{ targets: [{{gates}}] }] }""", cluster.Urls.Count);
    }

    private async Task<CliProcess> StartAsync(string scrapes, int targets)
    {
        var config = Saved("prometheus.yml", $$"""
            global: { scrape_interval: 1s, evaluation_interval: 1s }
            rule_files: ['{{Path.Combine(Packaging, "alerts.yml")}}']
            scrape_configs: [{{scrapes}}]
            """);
        var prometheus = CliProcess.StartBuild(
            "prometheus", $"--config.file={config}", $"--storage.tsdb.path={Path.Combine(_folder, "data")}",
            $"--web.listen-address={_address}");
        await prometheus.ErrorAsync("ready to receive");
        await WaitFor.TrueAsync(async () => await ValueAsync("sum(up)") == targets);
        return prometheus;
    }

    private string Saved(string name, string text)
    {
        File.WriteAllText(Path.Combine(_folder, name), text);
        return Path.Combine(_folder, name);
    }

    // As the manual has it.
    private Task<double?> TotalAsync(string metric) =>
        ValueAsync($"sum(max without (instance) (max_over_time(hyperscale_load_{metric}[1d])))");

    private async Task<double?> ValueAsync(string query) => await AskAsync(query) is [var only]
        ? double.Parse((string)only!["value"]![1]!, CultureInfo.InvariantCulture)
        : null;

    private async Task<JsonArray> AskAsync(string query)
    {
        var url = $"http://{_address}/api/v1/query?query={Uri.EscapeDataString(query)}";
        return JsonNode.Parse(await _http.GetStringAsync(url, Cancellation))!["data"]!["result"]!.AsArray();
    }
}
