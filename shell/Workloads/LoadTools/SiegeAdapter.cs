using System.Globalization;
using System.Text;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools.Counts;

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
    private long _badStatuses;

    // The bad statuses that every version counts as failed. Newer versions add 403.
    private long _failedStatuses;

    // Status 418 is both failed and a hit.
    private long _failedHits;

    // Of its summary.
    private long _hits;
    private long _failed;

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        if (!line.StartsWith("HTTP/"u8)) return false;
        var parts = Encoding.UTF8.GetString(line).Split(',', 5, StringSplitOptions.TrimEntries);
        if (parts.Length < 5
            || !Number(parts[2], out var seconds)
            || !long.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out var bytes))
            return false;
        results.AddBytes(bytes);
        if (HttpStatus.ErrorOf(parts[1]) is { } error)
        {
            _badStatuses++;
            if (parts[1] is "408" or "418" or ['5', '0', _]) _failedStatuses++;
            if (parts[1] is "418") _failedHits++;
            results.Fail(error, seconds * 1000);
        }
        else results.Succeed(seconds * 1000);
        return true;
    }

    public override bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results)
    {
        var text = Encoding.UTF8.GetString(line);
        if (text.Contains("timed out", StringComparison.Ordinal)) results.Note(ToolResults.UntimedTimeouts);
        if (text.Split(':', StringSplitOptions.TrimEntries) is not [var name, var value]
            || !Number(value.Split(' ')[0], out var count))
            return true;
        if (name == "Transactions") _hits = (long)count;
        else if (name == "Failed transactions") _failed = (long)count;
        return true;
    }

    // Only the summary has the requests without an answer, and those of the last moment: siege stops
    // printing before it stops its users.
    public override void End(ToolResults results)
    {
        var (lines, hits) = (results.Requests, _hits - _failedHits);
        var failedLines = Math.Clamp(lines - hits, _failedStatuses, _badStatuses);
        var unanswered = Math.Max(0, _failed - failedLines);
        var unprintedHits = Math.Max(0, hits - (lines - failedLines));
        results.Count(unanswered + unprintedHits);
        results.AddErrors("no answer", unanswered);
    }
}
