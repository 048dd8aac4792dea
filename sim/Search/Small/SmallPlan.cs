using System.Diagnostics;
using System.Text.Json;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Shrinking;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Small;

/// <param name="Seed">Draws the world's settings, and the numbers of its moves.</param>
/// <param name="Moves">Null if the seed chooses them too.</param>
internal sealed record SmallPlan(SmallProfile Worlds, ulong Seed, IReadOnlyList<string>? Moves) : IWorldPlan
{
    private const int FormatVersion = 1;
    private const int MovesInLine = 6;

    public string Profile => Worlds.Name;

    public bool IsShownWithFailure => false;

    public bool HasPage => NewWorld is LedgerWorld;

    private SmallWorld NewWorld => Worlds.Create(Seed, new Rules());

    /// <summary>Null, with a fault, if it is invalid.</summary>
    public static SmallPlan? Read(SmallProfile profile, string text, out string fault)
    {
        try
        {
            var file = JsonSerializer.Deserialize<Written>(text, PlanJson.Options)!;
            var plan = new SmallPlan(profile, file.Seed, file.Moves);
            var known = plan.NewWorld.Moves.Select(move => move.Name).ToList();
            fault = file.Format != FormatVersion
                ? $"format is {file.Format}; this build reads {FormatVersion}"
                : file.Moves.Except(known).ToList() is [var move, ..]
                    ? $"moves: this world has no '{move}'; use one of {string.Join(", ", known)}"
                : "";
            return fault == "" ? plan : null;
        }
        catch (JsonException e)
        {
            fault = $"{e.Path}: {e.Message}";
            return null;
        }
    }

    public IEnumerable<string> Lines() =>
    [
        $"  {NewWorld.Settings}",
        .. (Moves ?? []).Chunk(MovesInLine).Select(some => $"  {string.Join(", ", some)}"),
    ];

    public string Write() => JsonSerializer.Serialize(
        new Written(FormatVersion, Profile, Seed, Moves ?? Play().Moves), PlanJson.Options) + "\n";

    public WorldResult Run(TextWriter? trace = null) =>
        trace is null ? Play() : Watch(new StepWatcher { Trace = trace });

    public WorldResult Watch(StepWatcher watcher) =>
        HasPage ? Play(watcher.Trace, watcher) : Play(watcher.Lines);

    public ShrunkWorld? Shrink(TimeSpan within)
    {
        if (Play() is not { Failure: { } failure } whole) return null;
        var (began, runs) = (Stopwatch.GetTimestamp(), 0);
        var moves = ListReduction.Reduce(whole.Moves, Fails);
        var small = (this with { Moves = moves }).Play();
        var plan = this with { Moves = small.Moves };
        return new ShrunkWorld(
            plan, small.Failure!, small.Moves.Count,
            [$"{whole.Moves.Count} moves became {small.Moves.Count}, in {runs} runs:", .. plan.Lines()],
            name => RegressionTest.OfSmallWorld(name, plan, failure));

        bool Fails(IReadOnlyList<string> fewer)
        {
            if (Stopwatch.GetElapsedTime(began) > within) return false;
            runs++;
            return (this with { Moves = fewer }).Play().Failure?.Checker == failure.Checker;
        }
    }

    public SmallResult Play(TextWriter? trace = null, StepWatcher? watcher = null) =>
        new SmallRun(Worlds, Seed, trace, watcher).Run(run =>
        {
            if (Moves is null) SeededMoves.Make(run, Seed);
            else run.Follow(Moves);
        });

    private sealed record Written(int Format, string Profile, ulong Seed, IReadOnlyList<string> Moves);
}
