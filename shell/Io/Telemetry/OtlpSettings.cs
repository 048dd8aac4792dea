using System.Globalization;
using System.Security.Cryptography;
using OpenTelemetry.Exporter;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>The variables of OpenTelemetry's specification. As it says, a wrong one is told and ignored.
/// </summary>
/// <remarks>The library throws for a wrong header, and ignores the variables that are only for metrics.
/// </remarks>
internal sealed class OtlpSettings
{
    private const string Prefix = "OTEL_EXPORTER_OTLP_";

    private readonly Func<string, string?> _variable;
    private readonly List<string> _warnings = [];
    private readonly List<(string Name, string Value)> _headers = [];

    /// <param name="variable">Gives the variables; null for those of this process.</param>
    public OtlpSettings(Func<string, string?>? variable = null)
    {
        _variable = variable ?? Environment.GetEnvironmentVariable;
        var exporters = ValueOf("OTEL_METRICS_EXPORTER")?.Split(',', StringSplitOptions.TrimEntries);
        var isNamed = exporters?.Contains("otlp", StringComparer.OrdinalIgnoreCase);
        if (IsTrue("OTEL_SDK_DISABLED") || !(isNamed ?? ValueOf(NameOf("ENDPOINT")) is not null)) return;

        var protocol = Choice("PROTOCOL", "grpc", "http/protobuf", "http/json");
        // The library writes no JSON. A collector takes protobuf at the same address.
        if (protocol == "http/json")
            _warnings.Add($"{NameOf("PROTOCOL")} asks for JSON, but protobuf is sent; use http/protobuf");
        IsGrpc = protocol == "grpc";
        IsCompressed = Choice("COMPRESSION", "none", "gzip") == "gzip";
        if (Choice("TEMPORALITY_PREFERENCE", "cumulative", "delta", "lowmemory") != "cumulative")
            _warnings.Add($"{NameOf("TEMPORALITY_PREFERENCE")} is ignored for jobs: they are cumulative");
        // With 0 the specification wants no limit, but a command has to end.
        Timeout = TimeSpan.FromMilliseconds(Milliseconds(NameOf("TIMEOUT")) is > 0 and var ms ? ms : 60_000);
        // The standard's minute would be too coarse for a load test.
        LoadInterval = TimeSpan.FromMilliseconds(Math.Max(1000, Milliseconds("OTEL_METRIC_EXPORT_INTERVAL")));
        ReadHeaders(NameOf("HEADERS"));
        if (HasClient()) Endpoint = ReadEndpoint(NameOf("ENDPOINT"));
    }

    /// <summary>For HTTP with its whole path; null if nothing is to be sent.</summary>
    public Uri? Endpoint { get; }

    public bool IsGrpc { get; }

    public bool IsCompressed { get; }

    /// <summary>Of one export with its retries.</summary>
    public TimeSpan Timeout { get; }

    /// <summary>For the series of jobs.</summary>
    public TimeSpan LoadInterval { get; }

    /// <summary>They quote no values, because a header can have a token.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Tells the operators what they should change.</summary>
    public void LogWarnings(ILogger logger)
    {
        foreach (var warning in _warnings) ShellLog.SettingWarned(logger, warning);
    }

    /// <summary>The library's client, which has the certificates that the environment names.</summary>
    public HttpClient NewClient()
    {
        var client = new OtlpExporterOptions().HttpClientFactory();
        client.Timeout = Timeout;
        foreach (var (name, text) in _headers)
            client.DefaultRequestHeaders.TryAddWithoutValidation(name, text);
        return client;
    }

    private bool HasClient()
    {
        try
        {
            NewClient().Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or UnauthorizedAccessException
            or CryptographicException)
        {
            _warnings.Add($"no metrics are sent; check {Prefix}CERTIFICATE and the client's: {e.Message}");
            return false;
        }
    }

    private Uri? ReadEndpoint(string name)
    {
        var text = ValueOf(name) ?? $"http://localhost:{(IsGrpc ? 4317 : 4318)}";
        if (IsGrpc && !text.Contains("://", StringComparison.Ordinal))
            text = $"{(IsTrue(NameOf("INSECURE")) ? "http" : "https")}://{text}";
        if (!IsGrpc && name == $"{Prefix}ENDPOINT") text = $"{text.TrimEnd('/')}/v1/metrics";
        if (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https") return url;
        _warnings.Add($"{name} is not a URL, so no metrics are sent; use one such as http://collector:4317");
        return null;
    }

    private void ReadHeaders(string name)
    {
        using var trial = new HttpRequestMessage();
        const StringSplitOptions trimmed = StringSplitOptions.TrimEntries;
        foreach (var (index, header) in (ValueOf(name)?.Split(',', trimmed) ?? []).Index())
        {
            if (header.Split('=', 2, trimmed) is [var key, var escaped]
                && Uri.UnescapeDataString(escaped) is var value && value.All(c => c is >= ' ' and <= '~')
                && trial.Headers.TryAddWithoutValidation(key, value))
                _headers.Add((key, value));
            else if (header != "")
                _warnings.Add($"header {index + 1} of {name} is ignored; write it as name=value, in ASCII");
        }
    }

    /// <param name="words">The default comes first.</param>
    private string Choice(string setting, params string[] words)
    {
        var word = ValueOf(NameOf(setting))?.ToLowerInvariant() ?? words[0];
        if (words.Contains(word)) return word;
        _warnings.Add($"{NameOf(setting)} is ignored; use one of {string.Join(", ", words)}");
        return words[0];
    }

    private int Milliseconds(string name)
    {
        if (int.TryParse(ValueOf(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return number;
        if (ValueOf(name) is not null) _warnings.Add($"{name} is ignored; use a number of milliseconds");
        return 10_000;
    }

    private bool IsTrue(string name) => "true".Equals(ValueOf(name), StringComparison.OrdinalIgnoreCase);

    private string NameOf(string setting) =>
        ValueOf($"{Prefix}METRICS_{setting}") is null ? Prefix + setting : $"{Prefix}METRICS_{setting}";

    private string? ValueOf(string name) => _variable(name)?.Trim() is [_, ..] value ? value : null;
}
