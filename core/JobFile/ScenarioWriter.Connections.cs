using System.Text.Json;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Writes how the users of a scenario connect.</summary>
internal static partial class ScenarioWriter
{
    private static void WriteConnections(Utf8JsonWriter writer, ScenarioSpec scenario)
    {
        if (scenario is { Version: HttpVersion.Http11, Tls: null, Proxy: null, SharedHeaders.Count: 0 })
            return;
        writer.WriteStartObject("http");
        Fields(writer, "headers", scenario.SharedHeaders);
        if (scenario.Version != HttpVersion.Http11)
            writer.WriteString("version", scenario.Version == HttpVersion.Http2 ? "2" : "auto");
        if (scenario.Streams > 1) writer.WriteNumber("streams", scenario.Streams);
        if (scenario.Tls is { } tls) Write(writer, tls);
        Optional(writer, "proxy", scenario.Proxy?.Written);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, TlsSpec tls)
    {
        writer.WriteStartObject("tls");
        Optional(writer, "ca", tls.Authority);
        Optional(writer, "certificate", tls.Certificate);
        Optional(writer, "key", tls.Key);
        if (tls.IsUnchecked) writer.WriteBoolean("unchecked", true);
        writer.WriteEndObject();
    }
}
