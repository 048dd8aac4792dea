namespace Hyperscale.Det.Kernel;

/// <summary>The effects of a step, in order. Reused by every step and read after it.</summary>
[NotInFingerprint("only used within a step")]
public sealed class Outbox<TEffect>
{
    private readonly List<TEffect> _effects = [];

    public IReadOnlyList<TEffect> Effects => _effects;

    public int Count => _effects.Count;

    public TEffect this[int index] => _effects[index];

    public List<TEffect>.Enumerator GetEnumerator() => _effects.GetEnumerator();

    /// <summary>Sees each effect within the step. A test throws here to plant an internal error.</summary>
    public Action<TEffect>? Emitting { get; set; }

    public void Emit(TEffect effect)
    {
        Emitting?.Invoke(effect);
        _effects.Add(effect);
    }

    public void Clear() => _effects.Clear();
}
