using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Checkers;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>Runs the worlds of one case, lets checkers judge them, and adds up what they did.</summary>
internal sealed class LoadRunner(TextWriter? trace, Action<JobStatus>? onEnded = null)
{
    private readonly Dictionary<string, long> _judged = [];
    private readonly List<string> _faults = [];
    private Fingerprint _hash;
    private Duration _simulated;
    private long _events;
    private long _requests;

    /// <summary>For a case without a world; null if nobody watches.</summary>
    public TextWriter? Trace => trace;

    /// <param name="onEnded">Gets each job that has run.</param>
    public static LoadResult Run(ILoadCase one, TextWriter? trace = null, Action<JobStatus>? onEnded = null)
    {
        var runner = new LoadRunner(trace, onEnded);
        var failure = runner.FailureOf(one);
        if (failure is not null) trace?.Write($"FAILED {failure.Message}\n");
        return new LoadResult(
            failure, runner._hash.Value, runner._events, runner._simulated, runner._requests, runner._faults,
            runner._judged);
    }

    /// <summary>Runs a job against a site, with healthy servers and a healthy network.</summary>
    public LoadOutcome Run(ulong seed, LoadJob job, ISite site) =>
        Run(LoadPlan.Calm(seed, job), [new RightAnswer()], site);

    /// <param name="site">Replaces that of the plan.</param>
    public LoadOutcome Run(LoadPlan plan, IReadOnlyList<ILoadChecker> checkers, ISite? site = null)
    {
        if (_events > 0) trace?.Write("the next run begins\n");
        var outcome = LoadWorld.Run(plan, trace, own => site ?? own);
        onEnded?.Invoke(outcome.Status);
        _hash.Add(outcome.Hash);
        (_events, _simulated) = (_events + outcome.Events, _simulated + outcome.Elapsed);
        _requests += outcome.Log.Count;
        _faults.AddRange(plan.Faults.Where(one => one.At <= outcome.Elapsed).Select(one => $"{one.Kind}"));
        foreach (var checker in checkers)
        {
            var broken = checker.Check(outcome);
            Count(checker.Name, checker.Judged);
            if (broken is not null) throw new CheckFailedException(checker.Name, broken);
        }

        return outcome;
    }

    /// <summary>Judges what no single run shows.</summary>
    public void Demand(string rule, bool holds, string otherwise)
    {
        Count(rule, 1);
        if (!holds) throw new CheckFailedException(rule, otherwise);
    }

    private void Count(string rule, long judged) => _judged[rule] = _judged.GetValueOrDefault(rule) + judged;

    private RunFailure? FailureOf(ILoadCase one)
    {
        try
        {
            one.Run(this);
            return null;
        }
        catch (CheckFailedException e)
        {
            return new RunFailure(e.Checker, e.Message, e.Message);
        }
        // Whatever the generator throws would end a real load. An I/O error can only be that of the trace.
        catch (Exception e) when (trace is null || e is not IOException)
        {
            var rule = e is InvariantViolationException ? "invariants" : "no-exception";
            return new RunFailure(rule, $"{rule}: {e.GetType().Name}: {e.Message}", $"{rule}: {e}");
        }
    }
}

/// <summary>The result of all runs of a load's seed.</summary>
/// <param name="Requests">That the targets have logged.</param>
/// <param name="Faults">Those that began before the load had ended.</param>
/// <param name="Judged">How many things each rule has compared.</param>
public sealed record LoadResult(
    RunFailure? Failure, ulong Hash, long Events, Duration Simulated, long Requests,
    IReadOnlyList<string> Faults, IReadOnlyDictionary<string, long> Judged)
    : WorldResult(Failure, Hash, Events, Simulated);
