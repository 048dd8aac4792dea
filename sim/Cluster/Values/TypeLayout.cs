using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Cluster.Values;

/// <summary>How a page reads the values of a type. New types and fields of core need no code here.</summary>
internal sealed class TypeLayout
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, TypeLayout> Known = new();

    private TypeLayout(Type type)
    {
        Type = type;
        Name = type.Name.Split('`')[0];
        IsLeaf = ValueText.IsLeaf(type);
        IsFixed = CannotChange(type, []);
        Elements = IsLeaf ? null : ElementsOf(type);
        Fields = IsLeaf || Elements is not null ? [] : [.. FieldsOf(type)];
        MayBeShared =
            [.. Fields.Select(one => !one.FieldType.IsValueType && !CannotChange(one.FieldType, []))];
    }

    public Type Type { get; }

    public string Name { get; }

    public bool IsLeaf { get; }

    /// <summary>Whether a value never changes, so that it needs to be read only once.</summary>
    public bool IsFixed { get; }

    /// <summary>Null if the type is not a collection.</summary>
    public Func<object, IEnumerable>? Elements { get; }

    /// <summary>Without settings, and without what fingerprints leave out.</summary>
    public FieldInfo[] Fields { get; }

    /// <summary>For each field, whether it may refer to a part that belongs to another.</summary>
    public bool[] MayBeShared { get; }

    public static TypeLayout Of(Type type) => Known.GetOrAdd(type, one => new TypeLayout(one));

    /// <summary>The name in the source, also for fields that the compiler made.</summary>
    public static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : FieldsOf(type.BaseType).Concat(type.GetFields(Own).Where(IsState));

    private static bool IsState(FieldInfo field) =>
        !field.IsDefined(typeof(NotInFingerprintAttribute))
        && field.FieldType is var type
        && !type.IsDefined(typeof(NotInFingerprintAttribute))
        && !type.IsAssignableTo(typeof(Delegate))
        && !type.Name.EndsWith("Config", StringComparison.Ordinal)
        && type != typeof(Topology) && type != typeof(ReplicaTimes) && type != typeof(Rng);

    private static bool CannotChange(Type type, HashSet<Type> open)
    {
        if (type == typeof(string) || (type.IsValueType && ValueText.IsLeaf(type)) || !open.Add(type))
            return true;
        if (Nullable.GetUnderlyingType(type) is { } inner) return CannotChange(inner, open);
        if (Is(type, typeof(IReadOnlyList<>)) || Is(type, typeof(ImmutableArray<>)))
            return CannotChange(type.GenericTypeArguments[0], open);
        var isRecord = type.GetMethods(Own).Any(method => method.Name == "<Clone>$");
        return (isRecord || type.IsValueType) && FieldsOf(type).All(field =>
            (field.IsInitOnly || type.IsValueType) && CannotChange(field.FieldType, open));
    }

    private static Func<object, IEnumerable>? ElementsOf(Type type)
    {
        var reader = Is(type, typeof(LaneTable<,>)) ? nameof(OfLanes)
            : Is(type, typeof(ArrivalTable<,>)) ? nameof(OfArrivals)
            : Is(type, typeof(ImmutableArray<>)) ? nameof(OfArray)
            : null;
        if (reader is not null)
        {
            return typeof(TypeLayout).GetMethod(reader, BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(type.GenericTypeArguments).CreateDelegate<Func<object, IEnumerable>>();
        }

        if (type.IsAssignableTo(typeof(IDictionary))) return OfDictionary;
        if (!type.IsAssignableTo(typeof(IEnumerable))) return null;
        var pair = type.GetInterface("IEnumerable`1")?.GenericTypeArguments[0];
        if (pair is null || !Is(pair, typeof(KeyValuePair<,>))) return list => (IEnumerable)list;
        var (key, value) = (pair.GetProperty("Key")!, pair.GetProperty("Value")!);
        return pairs => ((IEnumerable)pairs).Cast<object>()
            .Select(one => new DictionaryEntry(key.GetValue(one)!, value.GetValue(one)));
    }

    private static bool Is(Type type, Type generic) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == generic;

    private static IEnumerable OfDictionary(object dictionary)
    {
        foreach (var entry in (IDictionary)dictionary) yield return entry;
    }

    private static T[] OfArray<T>(object array) =>
        array is ImmutableArray<T> { IsDefault: false } elements ? [.. elements] : [];

    private static IEnumerable OfArrivals<TKey, TValue>(object table)
        where TKey : IHashed, IEquatable<TKey>
    {
        foreach (var (key, value) in ((ArrivalTable<TKey, TValue>)table).Entries)
            yield return new DictionaryEntry(key, value);
    }

    private static IEnumerable OfLanes<TKey, TValue>(object lanes)
        where TKey : IHashed, IEquatable<TKey>
    {
        var table = (LaneTable<TKey, TValue>)lanes;
        for (int lane = 0, seen = 0; seen < table.Count; seen += table.CountIn(lane++))
            foreach (var (key, value) in table.In(lane)) yield return new DictionaryEntry(key, value);
    }
}
