using System.Globalization;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Profiles;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>The kinds of checks that can catch a mutant.</summary>
internal enum TrialKind : byte { Seeds, Coyote, Tests }

/// <summary>One check that can catch a mutant: a seed, some schedules of a Coyote suite, or a test.</summary>
/// <param name="Name">The profile, program or test.</param>
internal sealed record Trial(TrialKind Kind, string Name, ulong Seed = 0)
{
    /// <summary>The seeds that CI runs.</summary>
    public static IEnumerable<Trial> OfCi => AllProfiles.InCi.SelectMany(set =>
        set.Seeds.Select(seed => new Trial(TrialKind.Seeds, set.Profile, seed)));

    /// <summary>The batches of schedules that CI runs, each by its program and seed.</summary>
    public static IEnumerable<Trial> OfCoyote =>
        Batches.Select(batch => new Trial(TrialKind.Coyote, batch.Program.Name, batch.Seed));

    private static IEnumerable<Batch> Batches => Suite.All.SelectMany(suite =>
        suite.Decisions.Select(program => Batch.Complete(program, faults: 1))
            .Concat(SuiteRunner.SearchesInCi(suite)).Concat(SuiteRunner.SamplesInCi(suite)));

    /// <summary>The broken rule, and the parts of a <see cref="RunDigest"/>. It has only common types,
    /// because the caller is another copy of the simulator.</summary>
    public static (string? Broken, ulong Hash, long Events, ulong Answers, ulong Ends) RunSeed(
        string profile, ulong seed)
    {
        var seen = new SeenAnswers();
        var result = seen.Watch(AllProfiles.Named(profile)!.Draw(seed));
        return (result.Failure?.Checker, result.Hash, result.Events, seen.Answers, seen.Ends);
    }

    /// <summary>The broken rule; null if there is none.</summary>
    public static string? RunSchedules(string program, ulong seed) =>
        Batches.Single(batch => batch.Program.Name == program && batch.Seed == seed).Run().Failure?.Checker;

    public override string ToString() =>
        Kind == TrialKind.Tests ? Name : string.Create(CultureInfo.InvariantCulture, $"{Name} {Seed}");
}

/// <summary>What tells two runs of a seed apart.</summary>
/// <param name="Answers">See <see cref="SeenAnswers"/>, also for the ends.</param>
internal readonly record struct RunDigest(ulong Hash, long Events, ulong Answers, ulong Ends);

/// <param name="Broken">The rule or assertion that failed; null if none did.</param>
/// <param name="Digest">Of a seed's run; empty for other trials.</param>
/// <param name="Rounds">Of core's loops.</param>
internal sealed record TrialResult(string? Broken, RunDigest Digest, long Rounds, TimeSpan Took)
{
    /// <summary>The same trial with a mutant does not end if it takes more rounds.</summary>
    public long RoundsMax => 5_000_000 + (Rounds * 30);

    /// <summary>Or if it takes longer, even on a busy machine.</summary>
    public TimeSpan TimeMax => TimeSpan.FromSeconds(30) + (Took * 30);
}
