using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Small;

/// <summary>Judges the rules of a small world, and counts how often each had something to judge.</summary>
internal sealed partial class Rules
{
    private readonly Dictionary<string, long> _counts = [];

    /// <summary>Also of the situations that the world has met.</summary>
    public IReadOnlyDictionary<string, long> Counts => _counts;

    /// <summary>Null if nobody reads it.</summary>
    public TextWriter? Trace { get; set; }

    /// <summary>Empty unless the world has a TLA+ module.</summary>
    public SpecTrace Spec { get; init; } = new();

    /// <summary>A planted bug. It changes an effect of a machine, or drops it by returning null. Only a
    /// monitor judges such a run, so that it can be seen to fail.</summary>
    public Func<object, object?>? Bug { get; init; }

    public void Meet(string situation, long times = 1) =>
        _counts[situation] = _counts.GetValueOrDefault(situation) + times;

    public void Require(string rule, bool holds, Func<string> otherwise)
    {
        Meet(rule);
        if (!holds && Bug is null) throw new CheckFailedException(rule, otherwise());
    }
}
