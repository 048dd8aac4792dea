using System.Diagnostics.Metrics;
using System.Globalization;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Sends the metrics of this process to an OpenTelemetry collector, if the environment names one.
/// </summary>
/// <remarks>The exporter reads the standard variables itself, such as the protocol.</remarks>
internal static class OtlpExport
{
    public const string Service = "hyperscale";

    private static readonly string[] Endpoints =
        ["OTEL_EXPORTER_OTLP_METRICS_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT"];

    public static bool IsWanted =>
        Endpoints.Any(name => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(name)));

    /// <summary>For the series of jobs. The standard's minute would be too coarse for a load test.</summary>
    public static TimeSpan LoadInterval => TimeSpan.FromMilliseconds(
        int.TryParse(
            Environment.GetEnvironmentVariable("OTEL_METRIC_EXPORT_INTERVAL"), CultureInfo.InvariantCulture,
            out var milliseconds) && milliseconds > 0
            ? Math.Max(1000, milliseconds)
            : 10_000);

    /// <summary>Null if no collector is named.</summary>
    public static IDisposable? Start(Meter meter) => !IsWanted ? null : Sdk.CreateMeterProviderBuilder()
        .ConfigureResource(resource => resource.AddService(Service).AddEnvironmentVariableDetector())
        .AddMeter(MetricsRegistry.MeterName)
        // Other meters of this process have the same name, and their own exporters.
        .AddView(one => one.Meter == meter ? new MetricStreamConfiguration() : MetricStreamConfiguration.Drop)
        .AddView(one => one.Meter == meter && PrometheusText.NeedsPrefix(PrometheusText.Name(one.Name))
            ? new MetricStreamConfiguration { Name = $"hyperscale.{one.Name.Replace('_', '.')}" }
            : null)
        .AddOtlpExporter()
        .Build();
}
