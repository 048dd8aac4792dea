using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>A kind of worlds: clusters of some sort, loads, or one part of core. It is all that the
/// commands know of them.</summary>
public interface IProfile
{
    string Name { get; }

    string About { get; }

    /// <summary>The faults and situations that it exists for, by their names in its tally.</summary>
    IEnumerable<string> Subject { get; }

    /// <summary>The commits of core that its worlds need besides the running one.</summary>
    IEnumerable<string> Builds { get; }

    IWorldPlan Draw(ulong seed);

    ITally NewTally();
}

/// <summary>Everything that defines a run. It comes from a seed or a file.</summary>
public interface IWorldPlan
{
    ulong Seed { get; }

    string Profile { get; }

    /// <summary>Whether a person needs the plan, made smaller, to understand a failure.</summary>
    bool IsShownWithFailure { get; }

    /// <summary>What the world is like, for a person.</summary>
    IEnumerable<string> Lines();

    /// <summary>The text of a file for <c>--plan</c>.</summary>
    string Write();

    WorldResult Run(TextWriter? trace = null);

    /// <summary>Whether the machines tell a watcher their steps. Else the world only writes text.</summary>
    bool HasPage => false;

    WorldResult Watch(StepWatcher watcher) => Run(watcher.Lines);

    /// <summary>Runs it again, for the causes of its failure.</summary>
    void Tell(FailureStory story) => Watch(story.Watch());

    /// <summary>The smallest plan that was found in time; null if this one breaks no rule.</summary>
    ShrunkWorld? Shrink(TimeSpan within);
}

/// <summary>Adds up what the runs of one profile have met.</summary>
public interface ITally
{
    /// <summary>How often each fault fired.</summary>
    IReadOnlyDictionary<string, long> Faults { get; }

    IReadOnlyDictionary<string, long> Situations { get; }

    /// <summary>How often each rule had something to judge, and each fault and request came. In CI, none
    /// may stay at zero.</summary>
    IEnumerable<KeyValuePair<string, long>> Uses { get; }

    /// <summary>Tables for a person. The first row of each names its columns.</summary>
    IEnumerable<IEnumerable<object[]>> Tables { get; }

    /// <summary>The amount of work, such as <c>12 jobs, 15 attempts</c>.</summary>
    string Totals { get; }

    static object[] RowOf(KeyValuePair<string, long> count) => [count.Key, count.Value];

    void Add(WorldResult result);
}

/// <summary>A small plan and the rule that it breaks.</summary>
/// <param name="Items">How many faults and operations are left; for a load, troubles and requests.</param>
/// <param name="Lines">What is left, for a person.</param>
/// <param name="TestNamed">The source of a test class with this name, which runs the plan.</param>
public sealed record ShrunkWorld(
    IWorldPlan Plan, RunFailure Failure, int Items, IReadOnlyList<string> Lines,
    Func<string, string> TestNamed);
