using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Kernel;

/// <summary>The effects of a step, in order. Reused by every step and read after it.</summary>
[NotInFingerprint("only used within a step")]
public sealed class Outbox<TEffect> : IOutbox
{
    private readonly List<TEffect> _effects = [];

    public IReadOnlyList<TEffect> Effects => _effects;

    public int Count => _effects.Count;

    public TEffect this[int index] => _effects[index];

    public List<TEffect>.Enumerator GetEnumerator() => _effects.GetEnumerator();

    /// <summary>Sees each effect within the step. A test throws here to plant an internal error.</summary>
    public Action<TEffect>? Emitting { get; set; }

    public EmitWatcher? Watcher { get; set; }

    /// <summary>A method that only passes an effect on gives its own caller's file and line.</summary>
    public void Emit(TEffect effect, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0)
    {
        Watcher?.Invoke(effect!, file, line);
        Add(effect);
    }

    /// <summary>For use as a delegate. No watcher sees the effect.</summary>
    [OverloadResolutionPriority(-1)]
    public void Emit(TEffect effect) => Add(effect);

    public void Clear() => _effects.Clear();

    private void Add(TEffect effect)
    {
        Emitting?.Invoke(effect);
        _effects.Add(effect);
    }
}

/// <summary>Sees an effect, and the line of source that has emitted it.</summary>
public delegate void EmitWatcher(object effect, string file, int line);

/// <summary>An outbox of any kind of effects.</summary>
public interface IOutbox
{
    /// <summary>Null on real nodes. The simulator sets it for traces and pages.</summary>
    EmitWatcher? Watcher { get; set; }
}
