using System.Collections;
using System.Reflection;

namespace Hyperscale.Det.Sim.Search.Census;

/// <summary>Whether a field of a record has varied, and what is inside it.</summary>
internal sealed class FieldCensus
{
    private readonly PropertyInfo _property;
    private readonly Shape? _inside;
    private readonly object? _default;
    private readonly bool _isList;
    private readonly bool _isNullable;
    private object? _first;
    private bool _mustVary;

    public FieldCensus(PropertyInfo property, TypeCensus census)
    {
        _property = property;
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        _isList = type.IsGenericType && type.IsAssignableTo(typeof(IEnumerable));
        _inside = census.FindShape(_isList ? type.GenericTypeArguments[0] : type);
        _isNullable = new NullabilityInfoContext().Create(property).ReadState == NullabilityState.Nullable;
        _default = type.IsValueType ? Activator.CreateInstance(type) : "";
        var canBeEmpty = _isList || type.IsValueType || type == typeof(string);
        _mustVary =
            _isNullable || type.IsEnum || type == typeof(bool) || (canBeEmpty && IsOptional(property));
    }

    public string Name => _property.Name;

    /// <summary>What it has always been; null if it has varied, or need not.</summary>
    public object? OnlyValue => _mustVary ? _first : null;

    private bool IsComplete => !_mustVary && _inside?.IsComplete != false;

    /// <summary>Returns whether all was seen now.</summary>
    public bool Visit(object record)
    {
        if (IsComplete) return true;
        var value = _property.GetValue(record);
        if (_mustVary)
        {
            var kind = Classify(value);
            var first = _first ?? Interlocked.CompareExchange(ref _first, kind, null) ?? kind;
            if (!first.Equals(kind)) _mustVary = false;
        }

        if (value is null || _inside is null or { IsComplete: true }) return IsComplete;
        if (!_isList) _inside.Visit(value);
        else foreach (var item in (IEnumerable)value) _inside.Visit(item);
        return IsComplete;
    }

    /// <summary>Whether a caller may leave it out.</summary>
    private static bool IsOptional(PropertyInfo property) => property.DeclaringType?.GetConstructors()
        .SelectMany(constructor => constructor.GetParameters())
        .Any(parameter => parameter.Name == property.Name && !parameter.IsOptional) != true;

    private object Classify(object? value) => value switch
    {
        null => "null",
        bool or Enum => value,
        _ when _isNullable => "set",
        IEnumerable list => list.GetEnumerator().MoveNext() ? "set" : "empty",
        _ => value.Equals(_default) ? "zero" : "set",
    };
}
