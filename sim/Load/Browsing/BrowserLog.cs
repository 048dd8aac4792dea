using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>The load has ended within an iteration, so the log of its user ends there.</summary>
internal sealed class CutOffException : Exception;

/// <summary>The requests of one user, which can overlap. It hands them out batch by batch, and checks when
/// each was sent.</summary>
/// <param name="width">How many may be under way to one host.</param>
/// <param name="endsAt">No request begins after it.</param>
internal sealed class BrowserLog(List<LoggedRequest> requests, Timing timing, int width, Instant endsAt)
{
    private readonly List<LoggedRequest> _batch = [];
    private readonly HashSet<string> _cookies = [];

    // When the last batch was over, with its think time.
    private Window _ready = new(timing.Life.Began, Instant.Never);

    public LoggedRequest? Next => requests.FirstOrDefault();

    /// <summary>When the user has looked at the last response.</summary>
    public Window Ready => _ready;

    public static Uri UrlOf(LoggedRequest logged) => ExpectedRequest.UrlOf(logged.Request);

    public static bool IsAsset(LoggedRequest logged) =>
        logged.Request.Target.StartsWith(BrowsedSite.AssetFolder, StringComparison.Ordinal);

    public static DisagreementException Disagree(string text) => new(text);

    public Window Got(LoggedRequest logged) =>
        new(logged.Answered!.Value - Timing.Grain - timing.EarlyMax, timing.Noticed(logged.Answered.Value));

    public void BeginRun(bool isNewVisitor)
    {
        _ready = _ready with { To = Instant.Never };
        if (isNewVisitor) _cookies.Clear();
    }

    public void Think(Duration time) => _ready = new(_ready.From + time, timing.Noticed(_ready.To + time));

    /// <summary>Takes a request into the batch; null if the log has none among the next of its kind.
    /// </summary>
    /// <param name="among">Which requests the batch can have.</param>
    public LoggedRequest? TryTake(Func<LoggedRequest, bool> among, Func<LoggedRequest, bool> wanted)
    {
        if (requests.TakeWhile(among).FirstOrDefault(wanted) is not { } logged) return null;
        requests.Remove(logged);
        _batch.Add(logged);
        if (logged.Sent < _ready.From)
            throw Disagree(
                $"{UrlOf(logged)} was sent at {logged.Sent}, before the user was ready at {_ready.From}");
        return logged;
    }

    /// <summary>Whether the load may have ended before the next request was due.</summary>
    public bool MayBeCutOff()
    {
        var last = _batch.Select(one => Got(one).To).Append(_ready.To).Max();
        return timing.Noticed(Instant.Sooner(last, endsAt)) >= endsAt - Timing.Grain
            && requests.TrueForAll(one => one.Sent < last);
    }

    /// <summary>What to throw for a request that the log lacks.</summary>
    public Exception Miss(string what) =>
        MayBeCutOff()
            ? new CutOffException()
            : Disagree($"{what} is missing; next is {Next?.Request.Target}");

    /// <summary>Ends the batch, and says how long it took.</summary>
    /// <param name="first">Those that were due from its start. The others follow redirects.</param>
    public Took EndBatch(IReadOnlyList<LoggedRequest> first)
    {
        if (_batch is []) return default;
        foreach (var host in _batch.GroupBy(one => one.Request.Host)) CheckTurns([.. host], first);
        CheckCookies();

        var (began, sent) = (_batch.Min(one => one.Began), _batch.Min(one => one.Sent));
        var end = _batch.Max(one => one.Answered!.Value);
        var vague =
            ((Timing.Grain + timing.EarlyMax) * _batch.Count) + timing.Stalled(began - Timing.Grain, end);
        var longest = _batch.Max(one => one.Answered!.Value - one.Sent) - timing.EarlyMax - Timing.Grain
            - timing.Stalled(began, end);
        var most = timing.Noticed(end) - began;

        _ready = new Window(end - Timing.Grain - timing.EarlyMax, timing.Noticed(end));
        _batch.Clear();
        return new Took(Duration.Longer(end - sent - vague, longest), most);
    }

    // Each begins as soon as the host has room for it, and no sooner.
    private void CheckTurns(List<LoggedRequest> ofHost, IReadOnlyList<LoggedRequest> first)
    {
        var ends = ofHost.Select(one => one.Answered!.Value).Order().ToList();
        foreach (var (index, logged) in ofHost.OrderBy(one => one.Sent).Index().Skip(width))
            if (logged.Sent < ends[index - width] - timing.EarlyMax)
                throw Disagree(
                    $"more than {width} requests to {logged.Request.Host} are under way at {logged.Sent}");

        // A step keeps its place while it follows redirects.
        var free = ofHost.Where(one => IsAsset(one) || one.Response!.Status / 100 != 3)
            .Select(one => Got(one).To).Order().ToList();
        foreach (var (index, logged) in ofHost.Where(first.Contains).OrderBy(one => one.Began).Index())
        {
            var due = index < width ? _ready.To : free[index - width];
            if (logged.Began > timing.Noticed(Instant.Sooner(due, logged.Began)))
                throw Disagree($"{UrlOf(logged)} began at {logged.Began}, but had its turn at {due}");
        }
    }

    // A request has the cookies of earlier batches, and perhaps those of its own.
    private void CheckCookies()
    {
        List<string> set = [.. _batch.SelectMany(one => Texts.Headers(one.Response!, "Set-Cookie")
            .Select(cookie => $"{one.Request.Host} {cookie.Split(';')[0]}"))];
        foreach (var request in _batch.Select(one => one.Request))
        {
            var sent = request.Headers
                .Where(one => one.Name.Equals("Cookie", StringComparison.OrdinalIgnoreCase))
                .SelectMany(one => one.Value.Split("; ")).Select(cookie => $"{request.Host} {cookie}")
                .ToList();
            var due =
                _cookies.Where(cookie => cookie.StartsWith($"{request.Host} ", StringComparison.Ordinal));
            if (due.Except(sent).Concat(sent.Except(_cookies).Except(set)).FirstOrDefault() is { } wrong)
                throw Disagree($"{request.Target} is wrong about the cookie of {wrong}");
        }

        _cookies.UnionWith(set);
    }
}
