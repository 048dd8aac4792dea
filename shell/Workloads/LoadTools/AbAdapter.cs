using System.Text;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>ab prints its sums, and its percentiles as lines such as <c>95,4.124</c>.</summary>
internal sealed class AbAdapter : ToolAdapter
{
    // It reserves 40 bytes for each request that it may send.
    private const long RequestsPerSecondMax = 100_000;
    private const long RequestsMax = 50_000_000;

    public override string Install => "apt install apache2-utils";

    public override bool UsesOutput => true;

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        // One lost connection does not end the run (-r).
        "-q", "-r", "-c", ToolConfig.Text(config.Vus!.Value), "-t", config.Duration,
        "-n", ToolConfig.Text(Math.Min(RequestsMax, config.Seconds * RequestsPerSecondMax)),
        "-e", config.Paths.Results,
        .. config.Spec.Arguments, WithPath(config.Spec.Url!),
    ];

    public override ResultReader NewReader(ToolConfig config) =>
        new AbReader(config.TimeoutMilliseconds(30, "-s"));

    // ab refuses a URL that ends with its host.
    private static string WithPath(string url) =>
        url.IndexOf('/', url.IndexOf("://", StringComparison.Ordinal) + 3) < 0 ? $"{url}/" : url;
}

internal sealed class AbReader(double? timeoutMilliseconds) : ResultReader
{
    private readonly AbOutput _output = new(timeoutMilliseconds);

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        var text = Encoding.UTF8.GetString(line).Trim();
        // ab does not end its greeting before it writes the percentiles.
        if (text.EndsWith("Percentage served,Time in ms", StringComparison.Ordinal)) return false;
        if (text.Split(',') is [var percent, var time]
            && Number(percent, out var share) && Number(time, out var ms))
        {
            _output.Percentiles.Add((share, ms));
            return true;
        }

        if (text.Split(':') is [var name, var value]) ReadSum(name, value.Trim().Split(' ')[0]);
        else if (text.StartsWith("(Connect:", StringComparison.Ordinal)) ReadFailures(text);
        else if (text.IndexOf("Total of ", StringComparison.Ordinal) is >= 0 and var at)
            ReadAbort(text[at..]);
        return false;
    }

    public override bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results)
    {
        // The code of APR for a timeout.
        if (line.EndsWith("(70007)"u8)) _output.Timeouts++;
        return true;
    }

    public override void End(ToolResults results) => _output.AddTo(results);

    // Total of 7 requests completed
    private void ReadAbort(string text)
    {
        if (text.Split(' ') is [_, _, var total, "requests", _] && Number(total, out var count))
            _output.CompleteAtAbort = (long)count;
    }

    private void ReadSum(string name, string value)
    {
        if (!Number(value, out var number)) return;
        switch (name)
        {
            case "Complete requests": _output.Complete = (long)number; break;
            case "Non-2xx responses": _output.Not2xx = (long)number; break;
            case "Total transferred": _output.Bytes = (long)number; break;
            case "Write errors": _output.WriteFailures = (long)number; break;
            default: break;
        }
    }

    // (Connect: 0, Receive: 3, Length: 0, Exceptions: 1). An exception was counted before.
    private void ReadFailures(string text)
    {
        foreach (var part in text.Trim('(', ')').Split(", "))
        {
            if (part.Split(": ") is not [var kind, var value] || !Number(value, out var number)) continue;
            if (kind == "Receive") _output.ReceiveFailures = (long)number;
            else if (kind == "Length") _output.LengthFailures = (long)number;
            else if (kind == "Connect") _output.ConnectFailures = (long)number;
        }
    }
}
