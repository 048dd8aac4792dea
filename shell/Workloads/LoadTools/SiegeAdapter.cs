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

/// <summary>A request without an answer has no line. It is among the failed ones of the summary, beside the
/// answers that siege calls failed.</summary>
/// <remarks>The summary's hits say nothing about the lines, because siege stops printing before it stops its
/// users.</remarks>
internal sealed class SiegeReader : ResultReader
{
    private const string Banner = "** SIEGE ";

    // Earlier versions call a denial failed only if they cannot answer its challenge.
    private static readonly Version FailsDenialsSince = new(4, 1, 7);

    private long _failed; // the summary's figure
    private long _failedAnswers; // statuses that every version calls failed
    private long _denials; // 401 and 403
    private long _failedChallenges; // denials that siege says it could not answer
    private bool _failsDenials;

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        if (!line.StartsWith("HTTP/"u8)) return false;
        var parts = Encoding.UTF8.GetString(line).Split(',', 5, StringSplitOptions.TrimEntries);
        if (parts.Length < 5
            || !Number(parts[2], out var seconds)
            || !long.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out var bytes))
            return false;
        results.AddBytes(bytes);
        if (HttpStatus.ErrorOf(parts[1]) is { } error) results.Fail(error, seconds * 1000);
        else results.Succeed(seconds * 1000);
        if (parts[1] is "408" or "418" or ['5', '0', _]) _failedAnswers++;
        if (parts[1] is "401" or "403") _denials++;
        return true;
    }

    public override bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results)
    {
        var text = Encoding.UTF8.GetString(line);
        if (text.Contains("timed out", StringComparison.Ordinal)) results.Note(ToolResults.UntimedTimeouts);
        if (text.StartsWith("ERROR: Unable to respond to", StringComparison.Ordinal)) _failedChallenges++;
        if (text.StartsWith(Banner, StringComparison.Ordinal))
            _failsDenials = Version.TryParse(text[Banner.Length..].Split('-')[0], out var version)
                && version >= FailsDenialsSince;
        if (text.Split(':', StringSplitOptions.TrimEntries) is ["Failed transactions", var value]
            && Number(value, out var count))
            _failed = (long)count;
        return true;
    }

    public override void End(ToolResults results)
    {
        var answered = _failedAnswers + (_failsDenials ? _denials : _failedChallenges);
        var unanswered = Math.Max(0, _failed - answered);
        results.Count(unanswered);
        results.AddErrors("no answer", unanswered);
    }
}
