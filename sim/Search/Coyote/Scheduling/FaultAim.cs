using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>Sends the faults of a batch to the kinds of events that have been struck least.</summary>
/// <remarks>Faults that strike any event mostly hit heartbeats, and seldom the one answer that grants a
/// retry. Here each kind is owed the same number of strikes, however rare it is.</remarks>
internal sealed class FaultAim(uint seed)
{
    private const double FirstLevel = 0.05;

    // Many kinds are too rare to take what they are owed.
    private const double Gain = 3;

    private const int ChanceSteps = 1 << 20;

    private readonly Dictionary<string, Kind> _kinds = [];
    private readonly Rng _rng = Rng.Stream(seed, "aim");
    private int _schedule;

    // How many strikes each kind should have had by now.
    private double _level = FirstLevel;

    /// <summary>Counts an event, and returns whether a fault should strike it.</summary>
    /// <param name="weight">How many times the usual number of strikes its kind is owed.</param>
    public bool IsDue(string name, int weight)
    {
        if (!_kinds.TryGetValue(name, out var kind)) _kinds[name] = kind = new Kind();
        kind.Events++;
        if (kind.LastSchedule != _schedule) kind.Schedules++;
        kind.LastSchedule = _schedule;

        // All events of a kind share the chance, so the second retry is struck as often as the first.
        var owed = Math.Min((_level * weight) - kind.Strikes.Count, weight);
        var chance = owed * kind.Schedules / kind.Events;
        return _rng.Below(ChanceSteps) < chance * ChanceSteps;
    }

    /// <summary>Counts a strike by a fault that has struck this kind least. Returns its index.</summary>
    /// <param name="faults">A name that is repeated gets as many times the strikes.</param>
    public int ChooseFault(string name, IReadOnlyList<string> faults)
    {
        var strikes = _kinds[name].Strikes;
        var counts =
            faults.Select(fault => strikes.Count(fault.Equals) / faults.Count(fault.Equals)).ToList();
        var least = counts.Min();
        var chosen = _rng.Pick([.. Enumerable.Range(0, faults.Count).Where(index => counts[index] == least)]);
        strikes.Add(faults[chosen]);
        return chosen;
    }

    /// <summary>Faults that found no kind that was due raise the level for all.</summary>
    public void EndSchedule(int unusedFaults)
    {
        _schedule++;
        _level += Gain * unusedFaults / Math.Max(1, _kinds.Count);
    }

    private sealed class Kind
    {
        public long Events { get; set; }

        /// <summary>How many schedules had such an event.</summary>
        public int Schedules { get; set; }

        public int LastSchedule { get; set; } = -1;

        /// <summary>The names of the faults that it has had.</summary>
        public List<string> Strikes { get; } = [];
    }
}
