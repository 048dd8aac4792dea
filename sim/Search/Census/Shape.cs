using System.Collections.Frozen;
using System.Reflection;

namespace Hyperscale.Det.Sim.Search.Census;

/// <summary>What a type allows, and what of it was seen.</summary>
/// <remarks>Threads only ever set flags, so they need no lock.</remarks>
internal abstract class Shape(Type type)
{
    protected const string Never = "never occurs";

    public Type Type => type;

    public string Name => type.DeclaringType is { } union ? $"{union.Name}.{type.Name}" : type.Name;

    public bool WasVisited { get; private set; }

    /// <summary>Whether all was seen, also inside. Further values then cost nothing.</summary>
    public bool IsComplete { get; private set; }

    public void Visit(object value)
    {
        if (IsComplete) return;
        WasVisited = true;
        if (Note(value)) IsComplete = true;
    }

    public abstract IEnumerable<Gap> ListGaps();

    /// <summary>Returns whether all was seen now.</summary>
    protected abstract bool Note(object value);
}

/// <summary>Each case must occur.</summary>
internal sealed class UnionShape(Type type, TypeCensus census) : Shape(type)
{
    private readonly FrozenDictionary<Type, Shape> _cases = type.Assembly.GetTypes()
        .Where(one => !one.IsAbstract && one.IsSubclassOf(type))
        .Select(census.FindShape).OfType<Shape>().ToFrozenDictionary(shape => shape.Type);

    public override IEnumerable<Gap> ListGaps() =>
        _cases.Values.Where(one => !one.WasVisited).Select(one => new Gap(one.Name, Never));

    protected override bool Note(object value)
    {
        if (!_cases.TryGetValue(value.GetType(), out var shape) || shape.IsComplete) return false;
        shape.Visit(value);
        return shape.IsComplete && _cases.Values.All(one => one.IsComplete);
    }
}

/// <summary>Each value must occur.</summary>
internal sealed class VerdictShape(Type type) : Shape(type)
{
    // Verdicts are bytes.
    private readonly bool[] _seen = new bool[byte.MaxValue + 1];

    public override IEnumerable<Gap> ListGaps() => Enum.GetValues(Type).Cast<object>()
        .Where(value => !_seen[(byte)value]).Select(value => new Gap($"{Name}.{value}", Never));

    protected override bool Note(object value)
    {
        _seen[(byte)value] = true;
        return false;
    }
}

/// <summary>Each optional field, flag and enum must vary.</summary>
internal sealed class RecordShape(Type type, TypeCensus census) : Shape(type)
{
    private readonly FieldCensus[] _fields =
    [
        .. from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
           where property.SetMethod is { IsPublic: true } && property.GetIndexParameters().Length == 0
           // A header that all cases inherit means nothing in most of them.
           where property.DeclaringType == type
           select new FieldCensus(property, census),
    ];

    public override IEnumerable<Gap> ListGaps() =>
        from one in _fields
        where one.OnlyValue is not null
        select new Gap($"{Name}.{one.Name}", $"is always {one.OnlyValue}");

    protected override bool Note(object value)
    {
        var isComplete = true;
        foreach (var one in _fields) isComplete &= one.Visit(value);
        return isComplete;
    }
}
