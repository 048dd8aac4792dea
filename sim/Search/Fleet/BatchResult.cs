using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Search.Fleet;

/// <summary>What one process found in a range of seeds of one profile.</summary>
/// <param name="Planned">The seeds of all shards together.</param>
/// <param name="Faults">How often each fault fired. By name, so that any build can merge them.</param>
public sealed record BatchResult(
    string Profile,
    SeedRange Seeds,
    SeedRange Planned,
    long Events,
    IReadOnlyList<FailedSeed> Failures,
    IReadOnlyDictionary<string, long> Faults,
    IReadOnlyDictionary<string, long> Situations)
{
    public static BatchResult Of(SeedReport report, SeedRange seeds, SeedRange planned, string? mutant)
    {
        var failures = report.Failures.Select(one => new FailedSeed(
            one.Seed, one.Failure.Checker, one.Failure.Message,
            FailureLine.Of(one.Seed, report.Profile, mutant)));
        return new BatchResult(
            report.Profile, seeds, planned, report.Events, [.. failures], report.Tally.Faults,
            report.Tally.Situations);
    }
}

/// <param name="Replay">The command that shows the failure again.</param>
public sealed record FailedSeed(ulong Seed, string Checker, string Message, string Replay);
