using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>A world that only offers sources of events. Coyote decides which one goes next.</summary>
internal abstract class ActorWorld
{
    private readonly List<Source> _sources = [];

    /// <summary>It may grow with each turn.</summary>
    public IReadOnlyList<Source> Sources => _sources;

    public IEnumerable<Limit> Limits => _sources.Select(source => source.Limit).OfType<Limit>().Distinct();

    /// <summary>What a search of this world leaves out, in words.</summary>
    public virtual string Bounds => string.Join("; ", Limits.Select(limit => limit.Text));

    /// <summary>Whether the world tells its steps itself. Otherwise each turn is told.</summary>
    public virtual bool TellsSteps => false;

    public abstract Instant Now { get; }

    /// <summary>Whether the turns end although a source is ready.</summary>
    public virtual bool IsDone => false;

    /// <summary>Does what follows from an event without any race.</summary>
    public abstract void AfterTurn();

    /// <summary>Ends all faults, and lets everything happen in a fair order until the world is at rest. No
    /// monitor may be hot after that.</summary>
    public abstract void Finish();

    public abstract void AddTo(ref Fingerprint fingerprint);

    public void Add<TActor>(
        string name, Func<bool> hasEvent, Action happen, Limit? limit = null, Func<string?>? next = null)
        where TActor : SourceActor =>
        _sources.Add(new Source(typeof(TActor), name, hasEvent, happen) { Limit = limit, Next = next });
}
