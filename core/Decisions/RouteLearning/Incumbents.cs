using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Settings that keep jobs from switching datacenters too often.</summary>
/// <param name="HoldDown">How long a chosen datacenter stays, whatever the scores.</param>
/// <param name="SwitchBelow">A challenger's score must be below this share of an incumbent's score.</param>
public sealed record HysteresisConfig(Duration HoldDown, double SwitchBelow)
{
    /// <summary>Weights of the score.</summary>
    public ScoreWeights Weights { get; init; } = ScoreWeights.Default;

    public static readonly HysteresisConfig Default = new(
        HoldDown: Duration.FromSeconds(30), SwitchBelow: 0.8);
}

/// <summary>The datacenters that a class of jobs uses, in order, with the time of their choice.</summary>
[Fingerprinted]
internal sealed partial class Incumbents
{
    private readonly List<(DatacenterName Name, Instant SelectedAt)> _entries = [];

    public int Count => _entries.Count;

    public DatacenterName this[int index] => _entries[index].Name;

    public int IndexOf(in DatacenterName name)
    {
        for (var i = 0; i < _entries.Count; i++)
            if (_entries[i].Name.Equals(name)) return i;
        return -1;
    }

    public Instant SelectedAt(int index) => _entries[index].SelectedAt;

    /// <summary>Sets the incumbents. Those that stay keep their time.</summary>
    public void Become(ReadOnlySpan<DatacenterName> chosen, Instant now)
    {
        var next = new (DatacenterName, Instant)[chosen.Length];
        for (var i = 0; i < chosen.Length; i++)
            next[i] = (chosen[i], IndexOf(chosen[i]) is var known and >= 0 ? SelectedAt(known) : now);
        _entries.Clear();
        _entries.AddRange(next);
    }
}
