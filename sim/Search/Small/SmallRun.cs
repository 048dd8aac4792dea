using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Search.Small;

/// <summary>The result of a small world.</summary>
/// <param name="Moves">The names of those that were made.</param>
/// <param name="Counts">How often each rule has judged, and each situation was met.</param>
public sealed record SmallResult(
    RunFailure? Failure, ulong Hash, Duration Simulated, IReadOnlyList<string> Moves,
    IReadOnlyDictionary<string, long> Counts) : WorldResult(Failure, Hash, Moves.Count, Simulated);

/// <summary>Makes the moves that somebody chooses in one small world.</summary>
internal sealed class SmallRun(SmallProfile profile, ulong seed, TextWriter? trace, StepWatcher? watcher)
{
    private readonly Rules _rules = new()
    {
        Trace = trace,
        Watcher = watcher,
        Spec = new SpecTrace { IsKept = profile.TlaTraces is not null },
    };

    private readonly List<string> _made = [];
    private readonly Dictionary<string, Rng> _numbers = [];
    private SmallWorld? _world;

    public SmallWorld World => _world!;

    public bool IsOver => _made.Count >= World.Length || World.IsDone;

    /// <param name="choose">Makes the moves. The world is finished after it.</param>
    public SmallResult Run(Action<SmallRun> choose)
    {
        var failure = FailureOf(() =>
        {
            _world = profile.Create(seed, _rules);
            choose(this);
            trace?.Write("the faults end\n");
            _world.Finish();
        });
        watcher?.End();
        if (failure is not null) trace?.Write($"FAILED {failure.Message}\n");
        if (profile.TlaTraces is { } folder)
            TlaTraceFile.Write(folder, profile.Name, seed, _rules.Spec.Lines);
        var hash = default(Fingerprint);
        // A machine that threw may be in no state that can be read.
        if (failure is null) World.AddTo(ref hash);
        else hash.Add($"{string.Join(',', _made)} {failure.Message}");
        var simulated = (_world?.Now ?? Instant.Zero) - Instant.Zero;
        return new SmallResult(failure, hash.Value, simulated, _made, _rules.Counts);
    }

    public void Make(Move move)
    {
        trace?.Write($"{World.Now} {move.Name}\n");
        watcher?.NextCause = Cause.None;
        _made.Add(move.Name);
        // So a move keeps its numbers when a shrinker takes other moves away.
        if (!_numbers.TryGetValue(move.Name, out var rng))
            _numbers.Add(move.Name, rng = Rng.Stream(seed, "move", move.Name));
        move.Act(rng);
    }

    /// <summary>Makes those of the named moves that are possible when their turn comes.</summary>
    public void Follow(IEnumerable<string> names)
    {
        var moves = World.Moves.ToDictionary(move => move.Name);
        foreach (var name in names)
        {
            if (moves[name].IsPossible()) Make(moves[name]);
            else trace?.Write($"{World.Now} skipped, as it is not possible now: {name}\n");
        }
    }

    private RunFailure? FailureOf(Action run)
    {
        try
        {
            run();
            return null;
        }
        // A machine must not throw, whatever happens. An I/O error can only be that of the trace.
        catch (Exception e) when (trace is null || e is not IOException)
        {
            return RunFailure.Of(e);
        }
    }
}
