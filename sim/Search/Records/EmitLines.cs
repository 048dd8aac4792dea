using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>An effect, and where it was emitted.</summary>
/// <param name="Line">Such as <c>core/Nodes/Turn.cs:12</c>; null for an effect of another build.</param>
public readonly record struct Emitted(object Effect, string? Line);

/// <summary>Finds the line of each effect of one step. That includes the machines within a node, because they
/// decide and the node only passes it on.</summary>
internal sealed class EmitLines
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly string Root = FindRoot();
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> Ways = new();

    private readonly List<Emitted> _emitted = [];
    private readonly HashSet<object> _visited = new(ReferenceEqualityComparer.Instance);

    public void Begin(object machine, IOutbox outbox)
    {
        _emitted.Clear();
        _visited.Clear();
        outbox.Watcher = OnEmitted;
        Watch(machine);
    }

    /// <returns>The effects of the machine, and those of the machines within it.</returns>
    public (List<Emitted> Effects, List<Emitted> Inner) End(IEnumerable<object> effects)
    {
        var inner = _emitted.ToList();
        return ([.. effects.Select(Take)], inner);

        Emitted Take(object effect)
        {
            var index = inner.FindIndex(one => ReferenceEquals(one.Effect, effect));
            if (index < 0) return new Emitted(effect, null);
            var emitted = inner[index];
            inner.RemoveAt(index);
            return emitted;
        }
    }

    private static string FindRoot([CallerFilePath] string own = "") =>
        own.Replace('\\', '/')[..^"sim/Search/Records/EmitLines.cs".Length];

    // Reading all of a node at each step would take too long.
    private static bool MayHoldOutbox(Type type, HashSet<Type> seen) => type.IsAssignableTo(typeof(IOutbox))
        || (seen.Add(type) && (type.GenericTypeArguments.Any(one => MayHoldOutbox(one, seen))
            || (type.Assembly == typeof(IOutbox).Assembly
                && type.GetFields(Own).Any(field => MayHoldOutbox(field.FieldType, seen)))));

    private void Watch(object? part)
    {
        if (part is null or Delegate || !_visited.Add(part)) return;
        IEnumerable inside = part switch
        {
            IOutbox => Array.Empty<object>(),
            IEnumerable elements => elements,
            _ => FindWays(part.GetType()).Select(field => field.GetValue(part)),
        };
        if (part is IOutbox outbox) outbox.Watcher = OnEmitted;
        foreach (var one in inside) Watch(one);
    }

    private static FieldInfo[] FindWays(Type type) => Ways.GetOrAdd(
        type, one => Array.FindAll(one.GetFields(Own), field => MayHoldOutbox(field.FieldType, [])));

    // A mutant's core is compiled with relative paths.
    private void OnEmitted(object effect, string file, int line)
    {
        var path = file.Replace('\\', '/');
        if (path.StartsWith(Root, StringComparison.Ordinal)) path = path[Root.Length..];
        if (path.StartsWith("core/", StringComparison.Ordinal)) _emitted.Add(new(effect, $"{path}:{line}"));
    }
}
