using System.Globalization;
using System.Text;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>siege prints a line for each request, such as <c>HTTP/1.1,200,  0.01,      3,/items,0,...</c>.
/// </summary>
internal sealed class SiegeAdapter : ToolAdapter
{
    public override string Install => "apt install siege";

    public override bool UsesOutput => true;

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        $"--rc={OwnScripts.PathOf("siegerc")}", "--benchmark",
        $"--concurrent={config.Vus}", $"--time={config.Duration}S",
        .. config.Spec.Arguments, config.Spec.Script is { } urls ? $"--file={urls}" : config.Spec.Url!,
    ];

    public override ResultReader NewReader(ToolConfig config) => new SiegeReader();
}

internal sealed class SiegeReader : ResultReader
{
    private const string Banner = "** SIEGE ";

    // Earlier versions call a denial failed only if they cannot answer its challenge.
    private static readonly Version FailsDenialsSince = new(4, 1, 7);

    private readonly SiegeOutput _output = new();

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        if (!line.StartsWith("HTTP/"u8)) return false;
        var parts = Encoding.UTF8.GetString(line).Split(',', 5, StringSplitOptions.TrimEntries);
        if (parts.Length < 5
            || !Number(parts[2], out var seconds)
            || !long.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out var bytes))
            return false;
        results.AddBytes(bytes);
        _output.AddAnswer(parts[1], seconds * 1000, results);
        return true;
    }

    public override bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results)
    {
        var text = Encoding.UTF8.GetString(line);
        if (text.Contains("timed out", StringComparison.Ordinal)) results.Note(ToolResults.UntimedTimeouts);
        if (text.StartsWith("ERROR: Unable to respond to", StringComparison.Ordinal))
            _output.FailedChallenges++;
        if (text.StartsWith(Banner, StringComparison.Ordinal))
            _output.FailsDenials = Version.TryParse(text[Banner.Length..].Split('-')[0], out var version)
                && version >= FailsDenialsSince;
        if (text.Split(':', StringSplitOptions.TrimEntries) is ["Failed transactions", var value]
            && Number(value, out var count))
            _output.Failed = (long)count;
        return true;
    }

    public override void End(ToolResults results) => _output.End(results);
}
