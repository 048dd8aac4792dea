using System.Text;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools.Counts;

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
    private const string OtherLength =
        "a response had another length than the first, or the connection closed without one; ab cannot tell "
        + "which. If lengths may vary, add the argument -l";

    private readonly List<(double Percent, double Milliseconds)> _percentiles = [];
    private long _requests;
    private long _broken;
    private bool _isSilent;

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        var text = Encoding.UTF8.GetString(line).Trim();
        // ab does not end its greeting before it writes the percentiles.
        if (text.EndsWith("Percentage served,Time in ms", StringComparison.Ordinal)) return false;
        if (text.Split(',') is [var percent, var time]
            && Number(percent, out var share) && Number(time, out var ms))
        {
            _percentiles.Add((share, ms));
            return true;
        }

        if (text.Split(':') is [var name, var value]) Sum(name, value.Trim().Split(' ')[0], results);
        else if (text.StartsWith("(Connect:", StringComparison.Ordinal)) Failures(text, results);
        else if (text.IndexOf("Total of ", StringComparison.Ordinal) is >= 0 and var at)
            Abort(text[at..], results);
        return false;
    }

    public override bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results)
    {
        // The code of APR for a timeout.
        if (!line.EndsWith("(70007)"u8)) return true;
        results.Count(1);
        results.AddTimeouts(1, timeoutMilliseconds);
        results.Note("ab gave up at its first timeout");
        return true;
    }

    public override void End(ToolResults results)
    {
        if (_isSilent) results.AddErrors("connection closed", _requests - _broken);
        else results.AddPercentiles(_percentiles, Math.Max(0, _requests - _broken));
    }

    // Total of 7 requests completed
    private static void Abort(string text, ToolResults results)
    {
        if (text.Split(' ') is not [_, _, var total, "requests", _] || !Number(total, out var count)) return;
        results.Count((long)count);
        results.Note("ab ended early, and did not report the statuses and latencies of its requests");
    }

    private void Sum(string name, string value, ToolResults results)
    {
        if (!Number(value, out var number)) return;
        switch (name)
        {
            case "Complete requests":
                _requests = (long)number;
                results.Count(_requests);
                break;
            case "Non-2xx responses":
                results.AddErrors("status not 2xx", (long)number);
                break;
            case "Total transferred":
                results.AddBytes((long)number);
                _isSilent = number == 0;
                break;
            case "Write errors":
                AddBroken("write", (long)number, results);
                break;
            default:
                break;
        }
    }

    // (Connect: 0, Receive: 3, Length: 0, Exceptions: 1). An exception was counted before.
    private void Failures(string text, ToolResults results)
    {
        foreach (var part in text.Trim('(', ')').Split(", "))
        {
            if (part.Split(": ") is not [var kind, var value] || !Number(value, out var number)) continue;
            var count = (long)number;
            if (kind == "Receive") AddBroken("receive", count, results);
            else if (kind == "Length") results.Note(OtherLength, count);
            else if (kind == "Connect")
            {
                // These are not among the complete requests.
                results.Count(count);
                results.AddErrors("connect", count);
            }
        }
    }

    private void AddBroken(string kind, long count, ToolResults results)
    {
        _broken = ToolResults.Sum(_broken, count);
        results.AddErrors(kind, count);
    }
}
