using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Follows one user through the request of a step and its redirects.</summary>
internal sealed class RequestWalk(UserLog user, UserValues values, Verdicts verdicts, Interpretation found)
{
    private readonly Rules _rules = new(values);

    public CookieJar Jar { get; } = new();

    /// <summary>Whether a step has got a status of <c>setupAgain</c>.</summary>
    public bool EndsSession { get; set; }

    /// <summary>Whether the user may have read a head that changes its session, or not.</summary>
    public bool IsSessionDoubtful { get; set; }

    public Flow Walk(JsonObject step)
    {
        var begin = user.Next is { } next ? user.Begin(next) : default;
        var flow = WalkHops(step);
        if (flow < Flow.Missing && !user.IsInSetup && (int?)user.Workflow.Field(step, "redirects") > 0)
            found.Redirected.Add(new Timed(user, begin, user.Ready));
        return flow;
    }

    private Flow WalkHops(JsonObject step)
    {
        var expected = new ExpectedRequest(step, user.Workflow, values);
        var cookies = new Dictionary<string, string>();
        var redirects = (int?)user.Workflow.Field(step, "redirects") ?? 0;
        for (var hop = 0; ; hop++)
        {
            if (user.NextStep != WorkflowScript.NameOf(step)) return Flow.Missing;
            if (hop > 0 && MayBeNewSetup()) return Flow.Doubtful;
            var (logged, begin) = Take(expected);
            var ending = Ending.OfRequest(step, logged, begin, user, _rules);
            if (ReferenceEquals(ending, Ending.Doubtful)) return verdicts.Doubt(step);
            ReadHead(logged, ending.Passages is not null, expected, cookies);
            if (ending.Passages is null) return verdicts.Judge(step, null, false, begin, ending.At);
            var (response, url) = (logged.Response!, ExpectedRequest.UrlOf(logged.Request));
            var location = redirects > 0 && response.Status is 301 or 302 or 303 or 307 or 308
                ? Texts.Headers(response, "Location").Select(text => new Uri(url, text)).FirstOrDefault()
                : null;
            if (location is { Scheme: "http" } && hop < redirects
                && expected.MayFollow(response.Status, location))
            {
                verdicts.CountHop(step, begin, ending.At);
                expected.Follow(response.Status, location);
                continue;
            }

            var hasRules = (step["check"] ?? step["extract"]) is not null;
            var received = new Received(response, hasRules ? ending.Passages() : [])
            {
                IsStream = ending.IsStream,
                Cookies = cookies,
                Kept = name => Jar.Find(name, url.Host),
            };
            var isExpected = !ending.IsShort && IsExpected(step, response.Status, location);
            return verdicts.Judge(step, received, isExpected, begin, ending.At);
        }
    }

    /// <summary>Whether a request of this setup was lost, and the next one may begin another try.</summary>
    /// <remarks>A setup that got no socket has not failed, so its user need not wait.</remarks>
    public bool MayBeNewSetup() => user.IsInSetup && !found.IsLossless
        && (user.Timing.HadShortage || user.Next!.Sent - user.Last.Sent >= Duration.FromSeconds(1));

    /// <summary>Takes the next request of the log, which must be the expected one.</summary>
    public (LoggedRequest Logged, Window Begin) Take(ExpectedRequest expected)
    {
        var logged = user.Take();
        Pace.Check(user, new Window(logged.Began, logged.Sent), found.IsLossless);
        var begin = user.Begin(logged);
        values.Settle(logged.Request);
        expected.Compare(logged, Jar, begin with { From = begin.From - Timing.Grain });
        found.Judged++;
        return (logged, begin);
    }

    /// <param name="isRead">False if the user may have given up before it read the head.</param>
    public void ReadHead(
        LoggedRequest logged, bool isRead, ExpectedRequest expected, Dictionary<string, string> cookies)
    {
        if (logged is not { Response: { } response, Arrivals: [var arrival, ..] }) return;
        var endsSession =
            !user.IsInSetup && Rules.Names(user.Workflow.Json["setupAgain"]?["status"], response.Status);
        var headers = Texts.Headers(response, "Set-Cookie").ToList();
        if (!isRead)
        {
            IsSessionDoubtful |= !user.IsInSetup && (endsSession || headers.Count > 0);
            return;
        }

        EndsSession |= endsSession;
        var read = new Window(arrival - Timing.Grain, user.Timing.Noticed(logged.Answered ?? arrival));
        foreach (var header in headers)
        {
            var (name, value) = Jar.Take(header, ExpectedRequest.UrlOf(logged.Request), read);
            expected.Yield(name);
            if (value is null) cookies.Remove(name);
            else cookies[name] = value;
        }
    }

    /// <param name="location">Of a redirect that the user cannot follow; else null.</param>
    private bool IsExpected(JsonObject step, int status, Uri? location) =>
        user.Workflow.Field(step, "expect") is { } statuses
            ? Rules.Names(statuses, status)
            : (status is >= 200 and < 400 && location is null)
                || (step["check"]?.AsObject() ?? [])
                    .Any(check => check.Value!["not"] is null && Rules.Names(check.Value["status"], status));
}
