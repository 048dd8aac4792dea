using Microsoft.CodeAnalysis;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>What one <c>[Field]</c> declares, with the defaults filled in.</summary>
/// <param name="member">A parameter of the constructor, or a property.</param>
/// <param name="offset">How much a flat record around it raises its number.</param>
/// <param name="isUnbounded">Whether it takes any number and length.</param>
internal sealed class Field(
    ISymbol member, ITypeSymbol type, AttributeData marker, int offset, bool isUnbounded)
{
    /// <summary>A reader multiplies the length of a text by three.</summary>
    private const int LengthMax = int.MaxValue / 3;

    /// <summary>The values of <c>Presence</c> in core.</summary>
    private enum Presence { Usual, Required, Optional, Written }

    public ISymbol Member => member;

    public ITypeSymbol Type => type;

    /// <summary>The type of one value on the wire: without the list or the question mark around it.</summary>
    public ITypeSymbol ValueType => IsList ? type.Element()! : type.InsideNullable() ?? type;

    public int Number => offset + (int)marker.ConstructorArguments[0].Value!;

    /// <summary>The variable that has its value while a record is read.</summary>
    public string Local => $"read{Number}";

    public bool IsFlat => Option("IsFlat") is true;

    /// <summary>The fields of a flat record.</summary>
    public List<Field> Inner { get; } = [];

    /// <summary>The fields on the wire: itself, or those of its flat record.</summary>
    public IEnumerable<Field> Leaves => IsFlat ? Inner.SelectMany(inner => inner.Leaves) : [this];

    /// <summary>The name in faults.</summary>
    public string Name => (string?)Option("Name") ?? char.ToLowerInvariant(member.Name[0]) + member.Name[1..];

    public bool IsList => type.Name == "IReadOnlyList" && !HasOwnLoop;

    public bool IsEnum => ValueType.TypeKind == TypeKind.Enum;

    public bool IsNullable => type.NullableAnnotation == NullableAnnotation.Annotated;

    public bool IsRequired => Declared == Presence.Required
        || (Declared == Presence.Usual && member is IParameterSymbol && !IsNullable && !IsList);

    public bool IsAlwaysWritten => IsRequired || Declared == Presence.Written;

    public long Min => (long?)Option("Min") ?? (isUnbounded && !IsEnum ? long.MinValue : 0);

    public long? Max => (long?)Option("Max") ?? (!isUnbounded ? null
        : ValueType.IsBytes() ? int.MaxValue
        : ValueType.Name == "String" ? LengthMax : null);

    public int? CountMax => (int?)Option("CountMax") ?? (isUnbounded ? int.MaxValue : null);

    public bool IsClipped => Option("IsClipped") is true;

    public bool IsByHand => Option("IsByHand") is true;

    /// <summary>As code.</summary>
    public string? Default => (string?)(Option("Default") ?? DefaultOfJobFile);

    public bool InMilliseconds => Option("InMilliseconds") is true;

    public INamedTypeSymbol? Codec => (INamedTypeSymbol?)Option("Codec");

    /// <summary>Fields are written in the order of this key.</summary>
    public (int, int) Place => Option("After") is int after ? (after, Number) : (Number, 0);

    private object? DefaultOfJobFile => type.Name is "Boolean" or "Int32" or "Int64"
        && member.Marker("JobField") is { } declared && declared.Option("Choices") is null
            ? declared.Option("Default")
            : null;

    private bool HasOwnLoop => Codec is not null && CountMax is null;

    private Presence Declared =>
        marker.ConstructorArguments is [_, { Value: int presence }] ? (Presence)presence : Presence.Usual;

    private object? Option(string name) => marker.Option(name);
}
