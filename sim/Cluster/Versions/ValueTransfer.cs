using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>Copies values from one build of core to another: messages as bytes, all others field by
/// field.</summary>
/// <remarks>A field that only the source has is left out. One that only the target has is empty, or has
/// its default.</remarks>
internal sealed class ValueTransfer(Assembly from, Assembly to)
{
    private readonly Type _message = from.Like(typeof(Message));
    private readonly MessageTransfer _messages = new(from, to);
    private readonly Dictionary<Type, Shape> _shapes = [];

    /// <param name="target">The type of the place for it, in the target.</param>
    /// <exception cref="TypeLoadException">The target does not have this kind of value.</exception>
    public object? Take(object? value, Type target)
    {
        if (value is null) return null;
        var type = value.GetType();
        if (_message.IsAssignableFrom(type)) return _messages.Take(value);
        if (!IsOfCore(type)) return value;
        if (value is IEnumerable items) return List(items, target);
        if (type.IsEnum) return TakeMember(value, to.Like(type));
        if (!_shapes.TryGetValue(type, out var shape))
            _shapes.Add(type, shape = new Shape(type, type.Assembly == from ? to.Like(type) : target));
        var copy = RuntimeHelpers.GetUninitializedObject(shape.Type);
        foreach (var (own, other) in shape.Fields)
            other.SetValue(copy, Take(own.GetValue(value), other.FieldType));
        foreach (var (missing, empty) in shape.Missing) missing.SetValue(copy, empty);
        return copy;
    }

    // A member that the other release lacks keeps its number, as it does in a message.
    private static object TakeMember(object member, Type target) =>
        Enum.TryParse(target, member.ToString(), out var same) ? same : Enum.ToObject(target, member);

    private bool IsOfCore(Type type) => type.Assembly == from
        || (type.IsArray && IsOfCore(type.GetElementType()!))
        || (type.IsGenericType && type.GetGenericArguments().Any(IsOfCore));

    private object List(IEnumerable items, Type target)
    {
        var element = target.IsArray ? target.GetElementType()! : target.GetGenericArguments().Single();
        var copies = items.Cast<object?>().Select(item => Take(item, element)).ToArray();
        var list = Array.CreateInstance(element, copies.Length);
        copies.CopyTo(list, 0);
        return target.IsGenericType && target.GetGenericTypeDefinition() == typeof(ImmutableArray<>)
            ? Activator.CreateInstance(
                target, BindingFlags.NonPublic | BindingFlags.Instance, null, [list], null)!
            : list;
    }

    /// <summary>How the fields of a type match those of the type with the same name.</summary>
    private sealed class Shape
    {
        private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public
            | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

        public Shape(Type from, Type to)
        {
            Type = to;
            var nullability = new NullabilityInfoContext();
            for (; to != typeof(object) && to != typeof(ValueType); to = to.BaseType!, from = from.BaseType!)
            {
                foreach (var field in to.GetFields(OwnFields))
                {
                    if (from.GetField(field.Name, OwnFields) is { } own) Fields.Add((own, field));
                    else if (nullability.Create(field).WriteState == NullabilityState.NotNull)
                        Missing.Add((field, EmptyOf(field)));
                }
            }
        }

        public Type Type { get; }

        public List<(FieldInfo From, FieldInfo To)> Fields { get; } = [];

        public List<(FieldInfo Field, object Empty)> Missing { get; } = [];

        private static object EmptyOf(FieldInfo field)
        {
            var type = field.FieldType;
            if (type == typeof(string)) return "";
            // An ImmutableArray without a value is not an empty one.
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
                return type.GetField(nameof(ImmutableArray<>.Empty))!.GetValue(null)!;
            if (type.IsValueType) return RuntimeHelpers.GetUninitializedObject(type);
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
                return Array.CreateInstance(type.GetGenericArguments()[0], 0);
            // An earlier build can have a field that this one has dropped.
            return GetStatic("Empty") ?? GetStatic("Default") ?? throw new MissingFieldException(
                $"the other build has no {field.DeclaringType}.{field.Name}");

            object? GetStatic(string name) =>
                type.GetField(name)?.GetValue(null) ?? type.GetProperty(name)?.GetValue(null);
        }
    }
}
