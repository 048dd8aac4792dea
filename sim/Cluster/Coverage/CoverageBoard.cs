using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cluster.Coverage;

/// <summary>The coverage of a run: probes, faults, and verdicts by role and input.</summary>
public sealed class CoverageBoard
{
    private readonly long[] _probes = new long[Enum.GetValues<Probe>().Length];
    private readonly long[] _faults = new long[Enum.GetValues<FaultFamily>().Length];
    private readonly SortedMap<VerdictKey, long> _verdicts = [];
    private readonly Dictionary<(nint, NodeRole, NodeVerdict), Counter> _fast = [];
    private readonly SortedDictionary<string, long> _uses = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, ExcusedShare> _excuses = new(StringComparer.Ordinal);

    /// <summary>In how many seeds a rule did not run in full, by a sentence that says so.</summary>
    public SortedDictionary<string, long> Skips { get; } = new(StringComparer.Ordinal);

    /// <summary>The rules that have an excuse.</summary>
    public IReadOnlyDictionary<string, ExcusedShare> Excuses => _excuses;

    /// <summary>How often each rule had something to judge, and clients sent each kind of request.</summary>
    public IReadOnlyDictionary<string, long> Uses => _uses;

    public void Used(string name, long times) => _uses[name] = _uses.GetValueOrDefault(name) + times;

    public void Skipped(string what, long seeds = 1) => Skips[what] = Skips.GetValueOrDefault(what) + seeds;

    public void AddExcuses(string rule, ExcusedShare share)
    {
        if (share.Jobs > 0) _excuses[rule] = _excuses.GetValueOrDefault(rule).Add(share);
    }

    /// <summary>Counts a situation.</summary>
    public void Sometimes(Probe probe) => _probes[(int)probe]++;

    public void Fired(FaultFamily family) => _faults[(int)family]++;

    public long Count(Probe probe) => _probes[(int)probe];

    public long Count(FaultFamily family) => _faults[(int)family];

    public void Verdict(NodeRole role, Type input, NodeVerdict verdict)
    {
        var key = (input.TypeHandle.Value, role, verdict);
        if (!_fast.TryGetValue(key, out var counter))
        {
            counter = new Counter(new VerdictKey(role, input.Name, verdict));
            _fast.Add(key, counter);
        }

        counter.Value++;
    }

    public IReadOnlyDictionary<VerdictKey, long> Verdicts
    {
        get
        {
            foreach (var counter in _fast.Values) _verdicts[counter.Key] = counter.Value;
            return _verdicts;
        }
    }

    /// <summary>Adds the coverage of another run.</summary>
    public void Add(CoverageBoard other)
    {
        for (var i = 0; i < _probes.Length; i++) _probes[i] += other._probes[i];
        for (var i = 0; i < _faults.Length; i++) _faults[i] += other._faults[i];
        foreach (var (name, count) in other._uses) Used(name, count);
        foreach (var (what, seeds) in other.Skips) Skipped(what, seeds);
        foreach (var (rule, share) in other._excuses) AddExcuses(rule, share);
        foreach (var (key, count) in other.Verdicts)
            _verdicts[key] = _verdicts.GetValueOrDefault(key) + count;
    }

    private sealed class Counter(VerdictKey key)
    {
        public VerdictKey Key { get; } = key;

        public long Value { get; set; }
    }
}

/// <summary>A role's verdict on a kind of input or message.</summary>
public readonly record struct VerdictKey(NodeRole Role, string Input, NodeVerdict Verdict)
    : IComparable<VerdictKey>
{
    public int CompareTo(VerdictKey other)
    {
        var order = Role.CompareTo(other.Role);
        if (order == 0) order = string.CompareOrdinal(Input, other.Input);
        return order != 0 ? order : Verdict.CompareTo(other.Verdict);
    }

    public static bool operator <(VerdictKey a, VerdictKey b) => a.CompareTo(b) < 0;

    public static bool operator >(VerdictKey a, VerdictKey b) => a.CompareTo(b) > 0;

    public static bool operator <=(VerdictKey a, VerdictKey b) => a.CompareTo(b) <= 0;

    public static bool operator >=(VerdictKey a, VerdictKey b) => a.CompareTo(b) >= 0;
}
