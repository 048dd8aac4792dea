using System.Globalization;
using System.Text;
using System.Text.Json;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>hey prints its results by a template of ours.</summary>
internal sealed class HeyAdapter : ToolAdapter
{
    // It keeps the latencies of its first million answers.
    private const string Template = """
        {{ range $i, $seconds := .Lats }}answer {{ $seconds }} {{ index $.StatusCodes $i }}
        {{ end }}errors {{ jsonify .ErrorDist }}
        all {{ .NumRes }} {{ .SizeTotal }}

        """;

    public override string Install => "apt install hey";

    public override bool UsesOutput => true;

    public override bool SkipsLateRequests => true;

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        "-z", $"{config.Duration}s", "-o", Template,
        .. config.Rate is { } rate
            // Its rate is for each user.
            ? ["-c", ToolConfig.Text(config.Connections), "-q", Each(config, rate)]
            : (string[])["-c", ToolConfig.Text(config.Vus!.Value)],
        .. config.Spec.Arguments, config.Spec.Url!,
    ];

    public override IEnumerable<string> Notes(ToolConfig config) => config.Spec.Option("-n") is null
        ? []
        : ["the argument -n has no effect: hey sends requests until the duration is over"];

    public override ResultReader NewReader(ToolConfig config) =>
        new HeyReader(config.TimeoutMilliseconds(20, "-t"));

    private static string Each(ToolConfig config, decimal rate) =>
        (rate / config.Connections).ToString("0.######", CultureInfo.InvariantCulture);
}

internal sealed class HeyReader(double? timeoutMilliseconds) : ResultReader
{
    private readonly HeyOutput _output = new(timeoutMilliseconds);

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        var words = Encoding.UTF8.GetString(line).Split(' ', 3);
        switch (words)
        {
            case ["answer", var seconds, var status] when Number(seconds, out var latency):
                _output.AddAnswer(status, latency * 1000, results);
                return true;
            case ["errors", ..]:
                ReadErrors(line["errors"u8.Length..], results);
                return true;
            case ["all", var requests, var bytes]
                when Number(requests, out var all) && Number(bytes, out var size):
                _output.AddTotal((long)all, results);
                results.AddBytes((long)size);
                return true;
            default:
                return line.IsEmpty;
        }
    }

    private void ReadErrors(ReadOnlySpan<byte> json, ToolResults results)
    {
        try
        {
            var errors = JsonSerializer.Deserialize(json, HeyJson.Default.DictionaryStringInt64);
            foreach (var (message, count) in errors ?? []) _output.AddErrors(message, count, results);
        }
        catch (JsonException e)
        {
            results.Refuse($"its errors are not valid JSON: {e.Message}");
        }
    }
}

[System.Text.Json.Serialization.JsonSerializable(typeof(Dictionary<string, long>))]
internal sealed partial class HeyJson : System.Text.Json.Serialization.JsonSerializerContext;
