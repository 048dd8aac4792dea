using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Finds the pauses of a recording: the times in which the user waited for no request.</summary>
/// <remarks>Nobody waits for a request that stays open in the background, such as a long poll.</remarks>
internal sealed class HarPauses(ConvertedJob job)
{
    // Browsers keep fewer open. The limit bounds the work for a damaged recording.
    private const int OpenMax = 1000;

    // The requests of one page follow each other faster.
    private static readonly TimeSpan Reaction = TimeSpan.FromSeconds(1);

    private readonly List<Request> _open = [];
    private TimeSpan? _quietSince;
    private TimeSpan _endOfStep;
    private TimeSpan _idle;

    /// <summary>Takes the next request, by the order of their starts.</summary>
    /// <param name="before">The step that gets the pause so far, if this request is a step.</param>
    public void Add(HarExchange exchange, bool isStep, JsonObject? before)
    {
        var entry = exchange.First;
        var (start, end) = (entry.Start - DateTimeOffset.UnixEpoch, exchange.End - DateTimeOffset.UnixEpoch);
        if (entry.Start != default) Reach(start);
        if (isStep) Think(before);
        if (entry.Start == default) return;
        if (isStep) _endOfStep = end;
        // The job does not wait for a request that it leaves out.
        if ((isStep || !entry.IsSlow) && _open.Count < OpenMax)
            _open.Add(new Request(entry, start, end, isStep));
    }

    private void Reach(TimeSpan now)
    {
        var quietSince = _open.Select(open => open.End).Where(end => end <= now)
            .Append(_quietSince ?? now).Max();
        _open.RemoveAll(open => open.End <= now);

        bool IsInBackground(Request open) =>
            now - (open.Entry.IsSlow ? open.Start : quietSince) >= Reaction;

        foreach (var (entry, _, _, _) in _open.Where(open => open.IsStep && IsInBackground(open)))
            job.Note($"{new RecordedRequest(entry.Method, entry.Url!)}: the browser sent further requests "
                + "while this one was open, but the job waits for its response; if it is a long poll, move "
                + "it to a workflow of its own");
        _open.RemoveAll(IsInBackground);
        // The job spends the time of the last step on waiting for it.
        var idleSince = quietSince > _endOfStep ? quietSince : _endOfStep;
        if (_open.Count == 0 && now > idleSince) _idle += now - idleSince;
        _quietSince = now;
    }

    private void Think(JsonObject? step)
    {
        const long TenthsMax = 10 * 3600;
        var tenths = (long)(_idle.TotalSeconds * 10);
        _idle = TimeSpan.Zero;
        if (step is null || tenths == 0) return;
        if (tenths > TenthsMax) job.Note("shortened a pause of the recording to 1h");
        var milliseconds = 100 * Math.Min(tenths, TenthsMax);
        step["think"] = Duration.FromMilliseconds(milliseconds).ToString();
        job.RunTime += TimeSpan.FromMilliseconds(milliseconds);
    }

    private sealed record Request(HarEntry Entry, TimeSpan Start, TimeSpan End, bool IsStep);
}
