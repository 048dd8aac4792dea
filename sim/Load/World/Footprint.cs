using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Counts what a generator keeps: the objects of its own types, and the entries of collections.
/// </summary>
/// <remarks>Bytes on the heap differ between runs, and these numbers do not. They leave out the insides of
/// libraries, whose caches all generators of the process share.</remarks>
internal static class Footprint
{
    private static readonly ConcurrentDictionary<Type, Layout?> Layouts = [];

    public static Dictionary<Type, int> Of(object root)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var (open, items) = (new Stack<object>([root]), new Dictionary<Type, int>());
        while (open.TryPop(out var one))
        {
            var type = one.GetType();
            if (Layouts.GetOrAdd(type, LayoutOf) is not { } layout) continue;
            if (!type.IsValueType && !seen.Add(one)) continue;
            if (!type.IsValueType && !type.IsArray)
                items[type] = items.GetValueOrDefault(type) + (layout.Count?.GetValue(one) as int? ?? 1);
            var parts = layout.HasElements
                ? ((IEnumerable)one).Cast<object?>()
                : layout.Fields.Select(field => field.GetValue(one));
            foreach (var part in parts.OfType<object>()) open.Push(part);
        }

        return items;
    }

    /// <summary>The type that has gained the most.</summary>
    public static (string Type, int Count) Growth(Dictionary<Type, int> first, Dictionary<Type, int> last) =>
        last.Select(one => (Type: $"{one.Key}", Count: one.Value - first.GetValueOrDefault(one.Key)))
            .OrderByDescending(one => one.Count).ThenBy(one => one.Type, StringComparer.Ordinal).First();

    // Null for what does not belong to the generator.
    private static Layout? LayoutOf(Type type)
    {
        if (type.IsArray) return new Layout([], null, CanRefer(type.GetElementType()!));
        var isCollection = type.Namespace == typeof(List<>).Namespace;
        var isProduct = type.Namespace?.StartsWith("Hyperscale.", StringComparison.Ordinal) == true
            && type.Assembly != typeof(Footprint).Assembly;
        if (!isCollection && !isProduct && !type.IsAssignableTo(typeof(ITuple))) return null;
        var fields = new List<FieldInfo>();
        for (var part = type; part is not null; part = part.BaseType)
        {
            fields.AddRange(part.GetFields(BindingFlags.Instance | BindingFlags.Public
                | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));
        }

        return new Layout(
            [.. fields.Where(field => CanRefer(field.FieldType))],
            isCollection ? type.GetProperty(nameof(ICollection.Count)) : null, HasElements: false);
    }

    private static bool CanRefer(Type type) => !type.IsPrimitive && !type.IsPointer && !type.IsEnum
        && (!type.IsValueType || Layouts.GetOrAdd(type, LayoutOf) is { Fields.Length: > 0 });

    private sealed record Layout(FieldInfo[] Fields, PropertyInfo? Count, bool HasElements);
}
