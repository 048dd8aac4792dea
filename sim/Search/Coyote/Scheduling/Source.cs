namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>Something whose events come in a fixed order, such as one connection or one disk.</summary>
/// <param name="actor">Its kind of <see cref="SourceActor"/>.</param>
internal sealed class Source(Type actor, string name, Func<bool> hasEvent, Action happen)
{
    public Type Actor => actor;

    public string Name => name;

    /// <summary>Null for no limit.</summary>
    public Limit? Limit { get; init; }

    /// <summary>Says what its next event is; null if the name says it.</summary>
    public Func<string?>? Next { get; init; }

    public bool IsReady => Limit is not { Left: 0 } && hasEvent();

    public void Happen()
    {
        Limit?.Left -= 1;
        happen();
    }
}

/// <summary>How many events some sources have together.</summary>
internal sealed class Limit(string of, int count)
{
    public int Left { get; set; } = count;

    public string Text { get; } = $"{of}: {count}";
}
