using System.Text.RegularExpressions;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Io.Telemetry;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary><c>shell/docs/metrics.md</c> has all metrics, as the nodes describe them.</summary>
public sealed partial class MetricsReferenceTests
{
    private static readonly ReferencePage Page = new("docs/metrics.md");

    [Fact]
    public void Every_metric_has_the_row_that_the_code_gives_it()
    {
        var lines = Page.Text.Split('\n');
        var rows = EveryMetric();
        Page.HasNo([
            .. rows.Values.Except(lines).Select(row => $"it needs this row:\n{row}"),
            .. Page.Rows.Select(row => row.Name).Except(rows.Keys)
                .Select(name => $"{name} is not a metric; remove its row"),
        ]);
    }

    [Fact]
    public void The_queries_name_metrics_that_exist() => Page.HasNo(
        from query in Query().Matches(Page.Text)
        where !Page.Rows.Any(row => row.Name == query.Groups[1].Value)
        select $"{query.Groups[1]} is not a metric");

    [Theory]
    [InlineData("packaging/grafana.json")]
    [InlineData("packaging/alerts.yml")]
    [InlineData("docs/dashboards.md")]
    public void Dashboards_and_alerts_name_metrics_that_exist(string file) => Page.HasNo(
        from name in DashboardMetric().Matches(new ReferencePage(file).Text)
        where Page.Rows.All(row => row.Name != name.Value && $"{row.Name}_bucket" != name.Value)
        select $"{name} is not a metric");

    [Fact]
    public async Task A_node_has_the_metrics_that_the_page_lists_for_its_role()
    {
        await using var cluster = await ServedCluster.StartAsync();
        var job = await ServedCluster.SubmitAsync(cluster.Gates[0], "true");
        await using var events = await ServedCluster.FollowAsync(cluster.Gates[0], job);
        var last = await events.NextEventAsync();
        while (await events.NextEventAsync() is { } next) last = next;
        Assert.Equal(JobState.Completed, last!.Status.State);
        var text = await cluster.Gates[0].GetStringAsync("/metrics", Api.Cancellation);

        string[] headings =
            ["Gates", "Managers", "Workers", "Gates and managers", "Managers and workers", "All nodes"];
        var places = headings
            .SelectMany(heading => Page.RowsBelow(heading).Select(row => (row.Name, heading)))
            .ToDictionary(place => place.Name, place => place.heading);
        Page.HasNo(
            from series in Series().Matches(text)
            let role = RoleOf().Match(series.Value)
            where role.Success && places.TryGetValue(series.Groups[1].Value, out var heading)
                && heading != "All nodes"
                && !heading.Contains(role.Groups[1].Value, StringComparison.OrdinalIgnoreCase)
            select $"{series.Groups[1]} is also a metric of {role.Groups[1]}s");
    }

    /// <summary>The row of each metric, by name. Everything that a node can count happens once, so that every
    /// label shows.</summary>
    private static SortedDictionary<string, string> EveryMetric()
    {
        using var gate = new ScriptedGate { Slo = ScriptedGate.Slow };
        using var api = new ApiMetrics(gate, Path.GetTempPath());
        api.OnStatus(problems: 0);
        gate.Hears("dc-a", workers: 1, coresTotal: 1, coresFree: 1);
        api.OnAnswered("GET /", status: 200, TimeSpan.FromSeconds(1));
        gate.Metrics.Loads.Add(() => LoadSamples.Shown("shop"), NullLogger.Instance);
        CertificateMetrics.Add(gate.Metrics.Meter, gate.Id, () => new(new(), new(), new(), ""), () => 0);
        var text = api.Write();
        var transport = new TransportMetrics(gate.Metrics.Meter, gate.Id);
        foreach (var count in transport.GetType().GetMethods().Where(m => m.DeclaringType != typeof(object)))
            count.Invoke(transport, SampleValue.Of(count.GetParameters()));
        var telemetry = new NodeTelemetry(gate.Metrics.Meter, NullLogger.Instance);
        foreach (var type in typeof(TelemetryEvent).GetNestedTypes())
        {
            telemetry.On(gate.Id, (TelemetryEvent)SampleValue.Of(type));
            // The next event can end what this one began.
            text += gate.Metrics.Write();
        }

        return RowsOf(text);
    }

    private static SortedDictionary<string, string> RowsOf(string text)
    {
        var labels = Series().Matches(text).ToLookup(
            series => series.Groups[1].Value, series => Label().Matches(series.Groups[2].Value));
        var rows = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var metric in Head().Matches(text).Select(match => match.Groups))
        {
            var (name, help, type) = (metric[1].Value, metric[2].Value, metric[3].Value);
            var known = labels[name].Concat(labels[$"{name}_count"]).SelectMany(all => all)
                .Select(label => $"`{label.Groups[1]}`").Distinct();
            rows[name] = $"| `{name}` | {type} | {string.Join(", ", known)} | {help} |".Replace("  ", " ");
        }

        return rows;
    }

    [GeneratedRegex(@"^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)$", RegexOptions.Multiline)]
    private static partial Regex Head();

    [GeneratedRegex(@"^(\w+)(\{.*\})? \S+$", RegexOptions.Multiline)]
    private static partial Regex Series();

    [GeneratedRegex(@"(\w+)=""")]
    private static partial Regex Label();

    [GeneratedRegex(@"node=""(?:[\w-]+/)?(gate|manager|worker)")]
    private static partial Regex RoleOf();

    [GeneratedRegex(@"\b(hyperscale|process)_\w+")]
    private static partial Regex DashboardMetric();

    /// <summary>A metric in a query: a comparison, a range or labels follow it.</summary>
    [GeneratedRegex(@"\b(\w+_\w+)(?: [<>=]|\[|\{)")]
    private static partial Regex Query();
}
