using System.Diagnostics.Metrics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>The gauges of a node with TLS.</summary>
internal static class CertificateMetrics
{
    /// <param name="others">How many other nodes have a problem. Most workers are never scraped.</param>
    public static void Add(Meter meter, NodeId node, Func<CertificateReport> own, Func<int> others)
    {
        Add("certificate.end.timestamp", "s", "When the node's certificate expires, in Unix time",
            () => own().End.UnixMilliseconds / 1000);
        Add("authority.end.timestamp", "s", "When the first CA that the node needs expires, in Unix time",
            () => own().AuthorityEnd.UnixMilliseconds / 1000);
        Add("certificates.ending", null,
            "Nodes whose certificate or CA expires soon: this one, and on a gate all managers and "
            + "workers",
            () => others() + (CertificateJson.ProblemOf(own()) is null ? 0 : 1));

        void Add(string name, string? unit, string help, Func<long> value) => meter.CreateObservableGauge(
            $"hyperscale.{name}",
            () => new Measurement<long>(value(), new KeyValuePair<string, object?>("node", node.Name)),
            unit, help);
    }
}
