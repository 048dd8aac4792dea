using System.Buffers;
using System.Text;
using System.Text.Json;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Artillery writes a report in JSON at its end. Its users begin evenly, as its script's phases are
/// replaced by one.</summary>
internal sealed class ArtilleryAdapter : ToolAdapter
{
    public override string Install => "npm install --global artillery";

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        "run", "--output", config.Paths.Results,
        .. config.Rate is { } rate ? ["--overrides", Phase(config, rate)] : (string[])[],
        .. config.Spec.Url is { } url ? ["--target", url] : (string[])[],
        .. config.Spec.Arguments, config.Spec.Script!,
    ];

    public override IEnumerable<string> Environment(ToolConfig config) =>
        ["ARTILLERY_DISABLE_TELEMETRY=true"];

    public override ResultReader NewReader(ToolConfig config) => new ArtilleryReader();

    // A number of users, because it takes no rate with decimals.
    private static string Phase(ToolConfig config, decimal rate)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            writer.WriteStartObject("config");
            writer.WriteStartArray("phases");
            writer.WriteStartObject();
            writer.WriteNumber("duration", config.Seconds);
            writer.WriteNumber("arrivalCount", Math.Max(1, (long)(rate * config.Seconds)));
            if (config.MaxVus is { } most) writer.WriteNumber("maxVusers", most);
            writer.WriteEndObject();
            writer.WriteEndArray();
            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
