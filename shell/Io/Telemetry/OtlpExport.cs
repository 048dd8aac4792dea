using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Sends the metrics of this process to an OpenTelemetry collector, if the environment names one.
/// </summary>
internal static class OtlpExport
{
    public const string Service = "hyperscale";

    /// <summary>Null if no collector is named.</summary>
    public static IDisposable? Start(Meter meter) =>
        new OtlpSettings() is { Endpoint: not null } settings ? Start(meter, settings) : null;

    private static MeterProvider Start(Meter meter, OtlpSettings settings) => Sdk.CreateMeterProviderBuilder()
        .ConfigureResource(resource => resource.AddService(Service).AddEnvironmentVariableDetector())
        .AddMeter(MetricsRegistry.MeterName)
        // Other meters of this process have the same name, and their own exporters.
        .AddView(one => one.Meter == meter ? new MetricStreamConfiguration() : MetricStreamConfiguration.Drop)
        .AddOtlpExporter(options =>
        {
            (options.Endpoint, options.Headers) = (settings.Endpoint!, null);
            options.Protocol = settings.IsGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf;
            options.TimeoutMilliseconds = (int)settings.Timeout.TotalMilliseconds;
            options.HttpClientFactory = settings.NewClient;
        })
        .Build();
}
