using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Compares two states of core field by field. It shares no code with codecs or
/// fingerprints.</summary>
internal static class StateDifference
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type Table = typeof(LaneTable<,>);
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> Fields = [];

    /// <summary>The path to the first difference, with both values; null if there is none.</summary>
    public static string? Of(object? one, object? other)
    {
        // Most values are plain and equal, and need no look at their fields.
        if (ReferenceEquals(one, other) || (one is ValueType or string && one.Equals(other))) return null;
        // Measurements and times travel with less precision.
        if ((one, other) is (double real, double rounded)
            && Math.Abs(real - rounded) <= 0.5 + Math.Abs(real / 1000))
            return null;
        if ((one, other) is (Duration time, Duration cut) && time.Milliseconds == cut.Milliseconds)
            return null;
        if (one is null || other is null || one is string or Enum || one.GetType().IsPrimitive)
            return Equals(one, other) ? null : $" from {one ?? "null"} to {other ?? "null"}";
        // A spec is kept as its bytes, and decoded only when somebody needs it.
        if (one is StoredSpec spec) return spec.Digest == ((StoredSpec)other).Digest ? null : " in bytes";
        if (one is ReadOnlyMemory<byte> bytes)
            return bytes.Span.SequenceEqual(((ReadOnlyMemory<byte>)other).Span) ? null : " in bytes";
        if (one is IEnumerable items) return OfLists(items, (IEnumerable)other);
        // Where a table keeps its entries depends on its history.
        if (one.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == Table)
            return Of(LanesOf(one), LanesOf(other));
        if (one.GetType() != other.GetType()) return $" from {one} to {other}";
        if (one is IHashed or JobSpec && one.Equals(other)) return null;
        foreach (var field in Fields.GetOrAdd(one.GetType(), StateOf))
            if (Of(field.GetValue(one), field.GetValue(other)) is { } path) return $".{NameOf(field)}{path}";
        return null;
    }

    private static string? OfLists(IEnumerable items, IEnumerable others)
    {
        var (one, other) = (items.GetEnumerator(), others.GetEnumerator());
        for (var i = 0; ; i++)
        {
            var hasMore = one.MoveNext();
            if (hasMore != other.MoveNext()) return $" to {(hasMore ? "" : "more than ")}{i} items";
            if (!hasMore) return null;
            if (Of(one.Current, other.Current) is { } path) return $"[{i}]{path}";
        }
    }

    private static IEnumerable<object?> LanesOf(object table)
    {
        var lanes = (Array)table.GetType().GetField("_lanes", Any)!.GetValue(table)!;
        var entriesIn = table.GetType().GetMethod(nameof(LaneTable<,>.In))!;
        return Enumerable.Range(0, lanes.Length).Select(lane => entriesIn.Invoke(table, [lane]));
    }

    private static FieldInfo[] StateOf(Type type) =>
    [
        .. type.GetFields(Any).Where(field =>
            !field.IsDefined(typeof(NotInFingerprintAttribute))
            && !field.FieldType.IsDefined(typeof(NotInFingerprintAttribute))
            && !typeof(Delegate).IsAssignableFrom(field.FieldType)
            // The compiler names the fields for a constructor's parameters so. They are settings.
            && !field.Name.EndsWith(">P", StringComparison.Ordinal)),
    ];

    private static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];
}
