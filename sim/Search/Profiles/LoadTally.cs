using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Search.Profiles;

/// <summary>The faults of many loads, and how much each rule has judged.</summary>
internal sealed class LoadTally : ITally
{
    private readonly OrderedDictionary<string, long> _faults = Zeros(Enum.GetNames<LoadFaultKind>());
    private readonly OrderedDictionary<string, long> _judged = Zeros(LoadCheckers.Names);
    private long _requests;

    // Result files have the counts of all profiles in one list, and clusters have a Crash and a Stall too.
    public IReadOnlyDictionary<string, long> Faults =>
        _faults.ToDictionary(fault => $"Load{fault.Key}", fault => fault.Value);

    public IReadOnlyDictionary<string, long> Situations =>
        _judged.ToDictionary(rule => $"judged by {rule.Key}", rule => rule.Value);

    public IEnumerable<KeyValuePair<string, long>> Uses => Faults.Concat(Situations);

    public IEnumerable<IEnumerable<object[]>> Tables =>
    [
        [["fault", "fired"], .. _faults.Select(ITally.RowOf)],
        [["rule", "things judged"], .. _judged.Select(ITally.RowOf)],
    ];

    public string Totals => $"{_requests} requests";

    public void Add(WorldResult result)
    {
        var load = (LoadResult)result;
        _requests += load.Requests;
        foreach (var fault in load.Faults) _faults[fault]++;
        foreach (var (rule, count) in load.Judged) _judged[rule] += count;
    }

    private static OrderedDictionary<string, long> Zeros(IEnumerable<string> names) =>
        new(names.Select(name => KeyValuePair.Create(name, 0L)));
}
