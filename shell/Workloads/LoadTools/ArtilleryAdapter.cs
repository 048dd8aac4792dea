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

    public override IEnumerable<string> Arguments(ToolConfig run) =>
    [
        "run", "--output", run.Paths.Results,
        .. run.Rate is { } rate ? ["--overrides", Phase(run, rate)] : (string[])[],
        .. run.Spec.Url is { } url ? ["--target", url] : (string[])[],
        .. run.Spec.Arguments, run.Spec.Script!,
    ];

    public override IEnumerable<string> Environment(ToolConfig run) => ["ARTILLERY_DISABLE_TELEMETRY=true"];

    public override ResultReader NewReader(ToolConfig run) => new ArtilleryReader();

    // A number of users, because it takes no rate with decimals.
    private static string Phase(ToolConfig run, decimal rate)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            writer.WriteStartObject("config");
            writer.WriteStartArray("phases");
            writer.WriteStartObject();
            writer.WriteNumber("duration", run.Seconds);
            writer.WriteNumber("arrivalCount", Math.Max(1, (long)(rate * run.Seconds)));
            if (run.MaxVus is { } most) writer.WriteNumber("maxVusers", most);
            writer.WriteEndObject();
            writer.WriteEndArray();
            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
