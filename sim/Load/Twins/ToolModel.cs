using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Tools;

namespace Hyperscale.Det.Sim.Load.Twins;

internal enum ToolHarm : byte { Hangs, AnswersAfterEnd, TimesOut, Throws, LosesUsers, Pauses, Fails, Dies }

/// <param name="Percent">Of the users.</param>
internal sealed record ToolTrouble(ToolHarm Harm, int Percent, Duration From)
{
    public override string ToString() => $"from {From} on, {Percent}% of the users " + Harm switch
    {
        ToolHarm.Hangs => "get no answer",
        ToolHarm.AnswersAfterEnd => "get no answer until the duration is over",
        ToolHarm.Pauses => "get no answer for two fifths of the duration",
        ToolHarm.TimesOut => "get no answer, and time out",
        ToolHarm.Dies => "get no answer at all, and time out soon",
        ToolHarm.Fails => "get an error in each iteration",
        ToolHarm.Throws => "throw in the middle of each iteration",
        ToolHarm.LosesUsers => "are gone",
    };
}

/// <summary>Stands for k6 or Locust: users with two requests and a sleep in each iteration. It tells the
/// facts that the tool's reader would find.</summary>
/// <remarks>Locust cuts its users off at the end, and tells each open request. k6 waits for 30 seconds, and
/// tells only how many iterations it has interrupted.</remarks>
/// <param name="trouble">Null for a healthy run.</param>
internal sealed class ToolModel(WorkflowSpec workflow, ulong seed, ToolTrouble? trouble, TextWriter? trace)
{
    private const long Start = 1_800_000_000_000;

    private readonly Rng _rng = Rng.Stream(seed, "tool");
    private readonly bool _isK6 = workflow.Tool!.Tool == LoadTool.K6;
    private readonly long _length = workflow.Duration.Milliseconds;
    private readonly List<(long At, Action<ToolFacts> Tell)> _events = [];
    private readonly List<(string Step, long Milliseconds, bool IsError)> _requests = [];
    private readonly List<(long From, long Until)> _lives = [];
    private readonly TimelineRecorder _timeline = new(Wall(0));
    private long _interrupted;

    /// <summary>The milliseconds that users spent in iterations whose requests were all answered.</summary>
    public long Work { get; private set; }

    /// <summary>The slow users begin each iteration with so many pages, and read each for seconds.</summary>
    public int Pages { get; init; }

    public long Timeout { get; init; } = 5000;

    /// <summary>Whether the step <c>first</c>, which alone has a check, fails once.</summary>
    public bool IsFlaky { get; init; }

    private long End => _length + (_isK6 ? 30_000 : 0);

    private long PauseEnd => trouble!.From.Milliseconds + (_length * 2 / 5);

    public AttemptOutcome Run()
    {
        // The quick ones make most iterations, and so hide the others.
        var sleeps = (Quick: _rng.Between(20, 300), Slow: _rng.Between(300, 2000));
        for (var user = 0; user < workflow.Vus; user++)
        {
            var isHit = user * 100 < workflow.Vus * trouble?.Percent;
            var from = (workflow.Ramp?.Milliseconds ?? 0) * user / workflow.Vus!.Value;
            var isSlow = 2 * user < workflow.Vus;
            _lives.Add(
                (from, Live(from, isSlow ? "buy" : "browse", isSlow ? sleeps.Slow : sleeps.Quick, isHit)));
        }
        var last = Math.Max(_length, _lives.Max(life => life.Until));
        for (var at = 0L; at <= last; at += _isK6 ? 1000 : 500) Sample(at);

        var plan = new ToolPlan("tool", workflow.Duration) { Users = workflow.Vus };
        var facts = new ToolFacts(plan with { Ramp = workflow.Ramp ?? default });
        facts.Users.SeeLoad(new WallTime(Start));
        foreach (var (_, tell) in _events.OrderBy(one => one.At)) tell(facts);
        facts.Script.AddCut(_interrupted);
        if (_isK6) facts.Users.SeeInterrupted(_interrupted);
        var (all, first) = (Sum("", _requests), Sum("first", _requests.Where(one => one.Step == "first")));
        var measured = new AttemptStats(all.Requests, all.Errors, 0, 0, all.Succeeded, [])
        {
            Failed = all.Failed,
            Steps = [.. _requests.GroupBy(one => one.Step, Sum)],
            Checks = [new CheckCount("", "is ok", first.Requests - first.Errors, first.Errors)],
            Timeline = _timeline.ToTimeline(Duration.FromMilliseconds(last).Nanoseconds),
        };
        var review = new ToolReview(facts, measured, Duration.FromMilliseconds(last));
        var state = review.Fault is null ? AttemptState.Completed : AttemptState.Failed;
        return new AttemptOutcome(state, review.Fault ?? "", 0, review.AtEnd(isWhole: true), default);
    }

    private static WallTime Wall(long at) => new(Start + at);

    private static StepStats Sum(
        string step, IEnumerable<(string Step, long Milliseconds, bool IsError)> requests)
    {
        var times = requests.ToLookup(one => one.IsError, one => (one.Milliseconds * 1000, 1L));
        var (succeeded, failed) = (LatencyHistogram.From(times[false]), LatencyHistogram.From(times[true]));
        return new StepStats(step, succeeded.Count + failed.Count, failed.Count, 0, succeeded, failed);
    }

    private void Sample(long at)
    {
        var alive = _lives.Count(life => life.From <= at && at <= life.Until);
        _events.Add((at, facts => facts.Users.SeeAlive(Wall(at), alive)));
        _events.Add((at, _ => _timeline.Users(Duration.FromMilliseconds(at).Nanoseconds, alive)));
    }

    /// <summary>Returns when the user ends.</summary>
    private long Live(long now, string scenario, long sleep, bool isHit)
    {
        while (now < _length)
        {
            var (began, harm) =
                (now, isHit && now >= trouble!.From.Milliseconds ? trouble.Harm : (ToolHarm?)null);
            if (harm == ToolHarm.Pauses && now >= PauseEnd) harm = null;
            if (harm == ToolHarm.LosesUsers) return now;
            for (var page = 0; scenario == "buy" && page < Pages; page++)
            {
                if (!Request(ref now, "page", null)) return End;
                now += _rng.Between(3000, 9000);
            }
            if (!Request(ref now, "first", harm == ToolHarm.Dies ? harm : null)) return End;
            if (harm == ToolHarm.Throws) _events.Add((now, facts => facts.Script.Add("error", 1, scenario)));
            else if (!Request(ref now, "second", harm)) return End;

            var end = now += _rng.Between(sleep / 2, sleep);
            if (harm is null) Work += Math.Min(end, _length) - began;
            _events.Add((end, facts => facts.Script.AddRuns(1, scenario)));
            if (_isK6)
                _events.Add((end, facts =>
                    facts.Users.SeeIteration(scenario, Wall(end), Duration.FromMilliseconds(end - began))));
        }
        return Math.Min(now, End);
    }

    /// <summary>False if the end cuts it off.</summary>
    private bool Request(ref long now, string name, ToolHarm? harm)
    {
        var waited = harm switch
        {
            ToolHarm.Hangs => End,
            ToolHarm.AnswersAfterEnd => Math.Max(0, _length - now) + 2000,
            ToolHarm.Pauses => Math.Max(5, PauseEnd - now),
            ToolHarm.TimesOut or ToolHarm.Dies => Timeout,
            _ => _rng.Between(5, 80),
        };
        var (began, at) = (now, now += waited);
        trace?.Write($"{began} ms: the server takes '{name}', and needs {waited} ms\n");
        if (at > End)
        {
            _interrupted++;
            if (!_isK6 && began < End)
                _events.Add((End, facts =>
                    facts.Users.SeeOpenRequest(name, Wall(End), Duration.FromMilliseconds(End - began))));
            return false;
        }
        var isError = harm is ToolHarm.TimesOut or ToolHarm.Dies or ToolHarm.Fails
            || (IsFlaky && _requests.Count == 0);
        _requests.Add((name, waited, isError));
        _events.Add((at, _ => _timeline.Request(Duration.FromMilliseconds(at).Nanoseconds, isError, null)));
        if (!isError) _events.Add((at, _ => _timeline.Answer(Duration.FromMilliseconds(at).Nanoseconds)));
        _events.Add((at, facts =>
            facts.Users.SeeRequest(name, Wall(at), Duration.FromMilliseconds(waited), isError)));
        return true;
    }
}
