using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small.Cores;
using Hyperscale.Det.Sim.Search.Small.Dispatch;
using Hyperscale.Det.Sim.Search.Small.Guards;
using Hyperscale.Det.Sim.Search.Small.Keys;
using Hyperscale.Det.Sim.Search.Small.Members;
using Hyperscale.Det.Sim.Search.Small.Replicas;
using Hyperscale.Det.Sim.Search.Small.Retries;
using Hyperscale.Det.Sim.Search.Small.Routes;

namespace Hyperscale.Det.Sim.Search.Small;

/// <summary>A profile whose worlds have one part of core, and a model of it.</summary>
/// <param name="Counted">Its rules, and the situations that its seeds must meet.</param>
internal sealed record SmallProfile(
    string Name, string About, IReadOnlyList<string> Counted, Func<ulong, Rules, SmallWorld> Create)
    : IProfile
{
    public static IReadOnlyList<SmallProfile> All { get; } =
    [
        new(
            "vsr", "the replicas of one group, with any order of messages, syncs and crashes",
            ReplicaWorld.Counted, (seed, rules) => new ReplicaWorld(seed, rules)),
        new(
            "swim", "members that find out who is alive, beside the truth",
            MemberWorld.Counted, (seed, rules) => new MemberWorld(seed, rules)),
        new(
            "cores", "the scheduler of one datacenter, beside the true ends of all work",
            CoreWorld.Counted, (seed, rules) => new CoreWorld(seed, rules)),
        new(
            "dispatch", "the manager and workers of one datacenter, beside what really ran",
            DispatchWorld.Counted, (seed, rules) => new DispatchWorld(seed, rules)),
        new(
            "guard", "the guard of one workload, beside what the workload really uses",
            GuardWorld.Counted, (seed, rules) => new GuardWorld(seed, rules)),
        new(
            "router", "the routing of gates, beside the true cores, pressure and latencies of datacenters",
            RouterWorld.Counted, (seed, rules) => new RouterWorld(seed, rules)),
        new(
            "keys", "one idempotency key at two gates, beside what clients are told and what runs",
            KeyWorld.Counted, (seed, rules) => new KeyWorld(KeySettings.Draw(seed), rules))
        {
            HasModule = true,
        },
        new(
            "retries", "the retries of one job in several datacenters, beside the attempts that start",
            RetryWorld.Counted, (seed, rules) => new RetryWorld(RetrySettings.Draw(seed), rules))
        {
            HasModule = true,
        },
        new(
            "completion", "the results, deadline and cancellation of one job, beside how it must end",
            CompletionWorld.Counted,
            (seed, rules) => new CompletionWorld(CompletionSettings.Draw(seed), rules))
        {
            HasModule = true,
        },
    ];

    /// <summary>Whether its worlds write their runs as steps of a TLA+ module.</summary>
    public bool HasModule { get; init; }

    /// <summary>The folder for each seed's <see cref="TlaTraceFile"/>; null for none.</summary>
    public DirectoryInfo? TlaTraces { get; init; }

    /// <summary>Its first rule. CI demands the rarer things too, because its seeds are fixed.</summary>
    public IEnumerable<string> Subject => NewTally().Situations.Keys.Take(1);

    public IEnumerable<string> Builds => [];

    public IWorldPlan Draw(ulong seed) => new SmallPlan(this, seed, Moves: null);

    public ITally NewTally() => new Tally(this);

    private sealed class Tally(SmallProfile profile) : ITally
    {
        private readonly OrderedDictionary<string, long> _counts =
            new(profile.Counted.Select(name => KeyValuePair.Create(name, 0L)));

        private long _moves;

        public IReadOnlyDictionary<string, long> Faults { get; } = new Dictionary<string, long>();

        // Result files have the counts of all profiles in one list.
        public IReadOnlyDictionary<string, long> Situations =>
            _counts.ToDictionary(one => $"{profile.Name}: {one.Key}", one => one.Value);

        public IEnumerable<KeyValuePair<string, long>> Uses => Situations;

        public IEnumerable<IEnumerable<object[]>> Tables =>
            [[["rule or situation", "judged or met"], .. _counts.Select(ITally.RowOf)]];

        public string Totals => $"{_moves} moves";

        public void Add(WorldResult result)
        {
            _moves += result.Events;
            foreach (var (name, count) in ((SmallResult)result).Counts) _counts[name] += count;
        }
    }
}
