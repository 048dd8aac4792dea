using System.Text.RegularExpressions;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Io.Telemetry;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>The manual relies on the HELP lines of <c>/metrics</c>, and names only real metrics.</summary>
public sealed partial class MetricsReferenceTests
{
    [Fact]
    public void Every_metric_explains_itself() =>
        Assert.All(EveryMetric(), metric => Assert.NotEmpty(metric.Help));

    [Theory]
    [InlineData("packaging/grafana.json")]
    [InlineData("packaging/alerts.yml")]
    [InlineData("docs/deploy.md")]
    [InlineData("docs/monitoring.md")]
    [InlineData("docs/dashboards.md")]
    public void Dashboards_alerts_and_queries_name_metrics_that_exist(string file)
    {
        var page = new ReferencePage(file);
        var known = EveryMetric().SelectMany(metric => new[] { metric.Name, $"{metric.Name}_bucket" });

        page.HasNo(MetricName().Matches(page.Text).Select(name => name.Value).Except(known)
            .Select(name => $"{name} is not a metric"));
    }

    /// <summary>Everything that a node can count happens once, so that every metric shows.</summary>
    private static List<(string Name, string Help)> EveryMetric()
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

        return [.. Head().Matches(text).Select(head => (head.Groups[1].Value, head.Groups[2].Value))];
    }

    [GeneratedRegex(@"^# HELP (\w+) ?(.*)$", RegexOptions.Multiline)]
    private static partial Regex Head();

    [GeneratedRegex(@"\b(hyperscale|process)_\w+")]
    private static partial Regex MetricName();
}
