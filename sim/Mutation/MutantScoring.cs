using System.Collections.Concurrent;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Finds out which kinds of checks catch each mutant.</summary>
/// <remarks>Every trial first runs without a mutant and counts the statements that it comes to. A mutant then
/// gets only the trials that reach it, those with the most hits a second first. Tests go by their time
/// alone, because one long property would use up the budget before the test of the very rule.</remarks>
/// <param name="budget">How long each kind may try to catch a mutant.</param>
/// <param name="tests">Path of core's test assembly; null if no test is to run.</param>
internal sealed class MutantScoring(IReadOnlyList<TrialKind> kinds, TimeSpan budget, string? tests, int jobs)
{
    // A mutant that users can see is worth more time: one slow seed would use up the usual budget.
    private const int SeenTimes = 10;

    private readonly ConcurrentDictionary<Trial, (TrialResult Result, long[] Hits)> _unmutated = [];

    /// <summary>The trials that fail without a mutant. They do not count.</summary>
    public IEnumerable<string> Broken => _unmutated.Where(one => one.Value.Result.Broken is not null)
        .Select(one => $"{one.Key}: {one.Value.Result.Broken}").Order(StringComparer.Ordinal);

    /// <param name="onDone">Called for each mutant, from any thread.</param>
    public IReadOnlyList<MutantScore> Run(IReadOnlyList<Mutant> mutants, Action<MutantScore> onDone)
    {
        var switched = new List<string>();
        var images = MutantCompiler.Compile(mutants, switched, out _);
        var simulators = Enumerable.Range(0, jobs).Select(_ => new MutatedSimulator(images, tests)).ToList();
        MutatedSimulator.Share(simulators, kinds.SelectMany(kind => TrialsOf(kind, simulators[0])), Measure);
        var scores = new ConcurrentDictionary<Mutant, MutantScore>();
        MutatedSimulator.Share(simulators, mutants, (simulator, mutant) =>
        {
            var number = switched.IndexOf(mutant.Name) + 1;
            var own = number > 0 ? null : MutatedSimulator.Load(mutant, out var fault, tests)
                ?? throw new InvalidDataException($"mutant {mutant.Name} does not compile. {fault}");
            var catches = kinds.ToDictionary(kind => kind, kind => Try(simulator, own, number, kind));
            onDone(scores[mutant] = new MutantScore(mutant, catches));
        });
        return [.. mutants.Select(mutant => scores[mutant])];
    }

    private static IEnumerable<Trial> TrialsOf(TrialKind kind, MutatedSimulator simulator) => kind switch
    {
        TrialKind.Seeds => Trial.OfCi,
        TrialKind.Coyote => Trial.OfCoyote,
        TrialKind.Tests => simulator.TestNames.Select(test => new Trial(kind, test)),
    };

    private void Measure(MutatedSimulator simulator, Trial trial)
    {
        simulator.TakeHits();
        var result = simulator.SwitchTo(0).Run(trial);
        _unmutated[trial] = (result, simulator.TakeHits());
    }

    /// <param name="own">The build of a mutant that can have no switch. Its number is 0.</param>
    private Catch Try(MutatedSimulator simulator, MutatedSimulator? own, int number, TrialKind kind)
    {
        var (outcome, spent, where) = (Outcome.NotReached, TimeSpan.Zero, "");
        foreach (var (trial, usual) in Reaching(number, kind))
        {
            if (spent >= budget * (outcome >= Outcome.OtherEnds ? SeenTimes : 1)) break;
            var result = (own ?? simulator.SwitchTo(number)).Run(trial, usual);
            spent += result.Took;
            if (result.Broken is { } rule && IsToBlame(simulator, trial))
                return new Catch(Outcome.Caught, spent, $"{trial}: {rule.Split('\n')[0]}");
            var difference = Compare(usual.Digest, result.Digest);
            if (difference <= outcome) continue;
            outcome = difference;
            where = $"{trial}";
        }

        return new Catch(outcome, spent, where);
    }

    // One more message changes the times of all later ones, and with them every number.
    private static Outcome Compare(RunDigest usual, RunDigest mutated) =>
        mutated.Events == usual.Events && mutated.Answers != usual.Answers ? Outcome.OtherAnswers
        : mutated.Ends != usual.Ends ? Outcome.OtherEnds
        : mutated.Hash != usual.Hash ? Outcome.OtherRuns
        : Outcome.SameRuns;

    /// <summary>A mutant can damage a test's static data.</summary>
    private static bool IsToBlame(MutatedSimulator simulator, Trial trial) => trial.Kind != TrialKind.Tests
        || simulator.SwitchTo(0).Run(trial).Broken is null;

    private IEnumerable<(Trial Trial, TrialResult Usual)> Reaching(int number, TrialKind kind) => _unmutated
        .Where(one => one.Key.Kind == kind && one.Value.Result.Broken is null)
        .Where(one => number == 0 || one.Value.Hits[number] > 0)
        .OrderByDescending(one => (kind == TrialKind.Tests || number == 0 ? 1 : one.Value.Hits[number])
            / one.Value.Result.Took.TotalSeconds)
        .Select(one => (one.Key, one.Value.Result));
}

/// <summary>What one kind of checks made of a mutant.</summary>
internal enum Outcome : byte
{
    /// <summary>No trial comes to its statement.</summary>
    NotReached,

    /// <summary>The trials come to it and pass. Seeds also have their usual hashes.</summary>
    SameRuns,

    /// <summary>Seeds run differently, but break no rule.</summary>
    OtherRuns,

    /// <summary>Seeds run differently, and a job ends differently. A fault may only have hit another job.
    /// </summary>
    OtherEnds,

    /// <summary>A seed has its usual events, and a user gets another answer.</summary>
    OtherAnswers,

    Caught,
}

/// <param name="By">The trial that showed the outcome, and the rule if it was caught.</param>
internal sealed record Catch(Outcome Outcome, TimeSpan Spent, string By);

internal sealed record MutantScore(Mutant Mutant, IReadOnlyDictionary<TrialKind, Catch> Catches)
{
    public bool IsCaught => Catches.Values.Any(one => one.Outcome == Outcome.Caught);

    public bool IsCaughtBy(TrialKind kind) => Catches.GetValueOrDefault(kind)?.Outcome == Outcome.Caught;
}
