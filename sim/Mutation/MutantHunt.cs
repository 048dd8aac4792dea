using System.Collections.Concurrent;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Finds a seed that detects a mutant, or runs the test of core that does.</summary>
/// <param name="Seeds">How many seeds to try.</param>
/// <param name="Tests">Path of core's test assembly.</param>
public sealed record MutantHunt(string Profile, ulong From, long Seeds, string? Tests = null)
{
    // What each seed does without a mutant.
    private readonly ConcurrentDictionary<(string Profile, ulong Seed), MutantDeath?> _unmutated = [];

    /// <summary>How long each failing seed is shrunk; zero for not at all.</summary>
    public TimeSpan ShrinkWithin { get; init; }

    public MutantVerdict Run(Mutant mutant) => Run([mutant], jobs: 1, _ => { })[0];

    /// <param name="jobs">Number of threads.</param>
    /// <param name="onDone">Called for each mutant, from any thread.</param>
    public IReadOnlyList<MutantVerdict> Run(
        IReadOnlyList<Mutant> mutants, int jobs, Action<MutantVerdict> onDone)
    {
        var switched = new List<string>();
        var images = MutantCompiler.Compile(mutants, switched, out _);
        // The longest hunts come first, so that the threads end together.
        var left = new ConcurrentQueue<Mutant>(mutants.OrderByDescending(mutant => mutant.Seeds));
        var verdicts = new ConcurrentDictionary<Mutant, MutantVerdict>();
        Parallel.For(0, Math.Min(jobs, mutants.Count), _ =>
        {
            var shared = new MutatedSimulator(images, Tests);
            while (left.TryDequeue(out var mutant))
                onDone(verdicts[mutant] = Run(mutant, shared, switched.IndexOf(mutant.Name) + 1));
        });
        return [.. mutants.Select(mutant => verdicts[mutant])];
    }

    /// <summary>The profile for a mutant's seeds.</summary>
    public string ProfileOf(Mutant mutant) => mutant.Profile ?? Profile;

    /// <param name="number">Its switch in the shared simulator; 0 if it needs a build of its own.</param>
    private MutantVerdict Run(Mutant mutant, MutatedSimulator shared, int number)
    {
        var verdict = new MutantVerdict(mutant, null, null);
        if (mutant.Test is not null && Tests is null)
            return verdict with { Fault = "core's tests are missing; build tests/core, or use --tests" };
        var test = mutant.Test is null ? null : new Trial(TrialKind.Tests, mutant.Test);
        var usual = test is null ? null : shared.SwitchTo(0).Run(test);
        if (usual?.Broken is { } broken)
            return verdict with { Fault = $"{mutant.Test} fails without {mutant.Name}, too: {broken}" };
        var mutated = shared.SwitchTo(number);
        if (number == 0)
        {
            if (MutantCompiler.Compile(mutant, out var fault) is not { } own)
                return verdict with { Fault = fault };
            mutated = new MutatedSimulator([own], Tests);
        }

        if (test is not null)
            return verdict with { TestFailure = mutated.Run(test, usual).Broken };
        var profile = ProfileOf(mutant);
        if ((TryLastSeed(mutant, mutated) ?? mutated.FirstFailure(profile, From, Seeds)) is not { } death)
            return verdict;
        var (shrunk, items) =
            ShrinkWithin > TimeSpan.Zero ? mutated.Shrink(profile, death.Seed, ShrinkWithin) : default;
        var unmutated = _unmutated.GetOrAdd(
            (profile, death.Seed), _ => shared.SwitchTo(0).FirstFailure(profile, death.Seed, 1));
        if (unmutated is not null)
            return verdict with { Fault = $"seed {death.Seed} of {profile} fails without a mutant, too" };
        verdict = verdict with { Death = death };
        if (shrunk is null) return verdict;
        return shrunk.Run().Failure is { } real
            ? verdict with { Fault = $"the small plan of {mutant.Name} fails without it: {real.Message}" }
            : verdict with { ShrunkTo = items };
    }

    /// <summary>Most changes of the code leave a seed its bug, so this saves the seeds before it.</summary>
    private MutantDeath? TryLastSeed(Mutant mutant, MutatedSimulator mutated) =>
        From == 1 && mutant.Seeds is { } last && last <= Seeds
        && mutated.FirstFailure(ProfileOf(mutant), (ulong)last, 1) is { } death
            ? death with { Seeds = last }
            : null;
}

/// <summary>The result for a mutant.</summary>
/// <param name="Fault">Why it could not run; null if it could.</param>
public sealed record MutantVerdict(Mutant Mutant, MutantDeath? Death, string? Fault)
{
    /// <summary>How its test failed; null if it passed or seeds were used.</summary>
    public string? TestFailure { get; init; }

    /// <summary>The faults and operations of its shrunk seed; null if it was not shrunk.</summary>
    public int? ShrunkTo { get; init; }

    public bool IsKilled => Death is not null || TestFailure is not null;

    public bool IsAsExpected =>
        TestFailure is not null || (Death is not null && Mutant.Checkers.Contains(Death.Checker));
}
