using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

public sealed class OtlpSettingsTests
{
    [Theory]
    [InlineData("ENDPOINT=", null)]
    [InlineData("ENDPOINT=http://c:1;OTEL_SDK_DISABLED=TRUE", null)]
    [InlineData("ENDPOINT=http://c:1;OTEL_METRICS_EXPORTER=none", null)]
    [InlineData("OTEL_METRICS_EXPORTER=console, otlp", "http://localhost:4317/")]
    [InlineData("ENDPOINT=c:1", "https://c:1/")]
    [InlineData("ENDPOINT=c:1;INSECURE=true", "http://c:1/")]
    [InlineData("ENDPOINT=http://c:1/a/;PROTOCOL=HTTP/protobuf", "http://c:1/a/v1/metrics")]
    [InlineData("ENDPOINT=http://c:1;METRICS_ENDPOINT=http://d/a;PROTOCOL=http/protobuf", "http://d/a")]
    public void The_variables_say_where_metrics_go(string variables, string? endpoint) =>
        Assert.Equal(endpoint, Of(variables).Endpoint?.ToString());

    [Theory]
    [InlineData("HEADERS=Authorization: Basic abc==")]
    [InlineData("HEADERS=a=b,key=abc%0A")]
    [InlineData("METRICS_TIMEOUT=abc")]
    [InlineData("COMPRESSION=abc")]
    public void A_wrong_variable_is_named_without_its_value(string variable)
    {
        var settings = Of($"ENDPOINT=http://c:1;{variable}");

        Assert.NotNull(settings.Endpoint);
        Assert.Matches($"^(?!.*abc).*OTLP_{variable.Split('=')[0]}", Assert.Single(settings.Warnings));
    }

    /// <param name="variables">Without the exporter's prefix, and with semicolons between them.</param>
    internal static OtlpSettings Of(string variables) => new(name => variables.Split(';')
        .Select(one => one.Split('=', 2)).FirstOrDefault(one => one[0] == name.Split("OTLP_")[^1])?[1]);
}
