using Microsoft.CodeAnalysis;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>Writes <c>AddTo</c> for a type that is marked <c>[Fingerprinted]</c>.</summary>
/// <remarks>Each type that the fields hold gets one local function. So a type that holds itself needs no
/// special care.</remarks>
internal sealed class FingerprintSource(Part part)
{
    private const string Advice =
        "If it follows from other fields, or no later step reads it, mark it [NotInFingerprint(\"why\")]";

    /// <summary>The types with a local function, and the first field that holds each.</summary>
    private readonly List<(ITypeSymbol Type, IFieldSymbol Holder)> _held = [];

    public static void Write(Part part) => new FingerprintSource(part).WriteAddTo();

    private static bool HasAddTo(ITypeSymbol type) =>
        type.Marker("Fingerprinted") is not null || type.GetMembers("AddTo").Any(member =>
            member is IMethodSymbol { IsStatic: false, Parameters: [{ Type.Name: "Fingerprint" }, ..] });

    /// <summary>The argument for <c>Fingerprint.Add</c>; null if one call is not enough.</summary>
    private static string? Plain(ITypeSymbol type, string value) => type switch
    {
        { TypeKind: TypeKind.Enum } => $"unchecked((long){value})",
        { SpecialType: >= SpecialType.System_Char and <= SpecialType.System_UInt32 } => $"(long){value}",
        { SpecialType: SpecialType.System_Single } => $"(double){value}",
        { Name: "Boolean" or "Int64" or "UInt64" or "Double" or "String" or "Instant" or "NodeId" } => value,
        { Name: "Duration" } => $"{value}.Nanoseconds",
        IArrayTypeSymbol { ElementType.SpecialType: SpecialType.System_Byte } =>
            $"new System.ReadOnlySpan<byte>({value})",
        _ => type.IsBytes() ? $"{value}.Span" : null,
    };

    private void WriteAddTo()
    {
        var type = part.Type;
        var isDerived = type.BaseType?.Marker("Fingerprinted") is not null;
        var modifier = isDerived ? "override " : type.IsSealed ? "" : "virtual ";
        var adders = string.Concat(type.TypeParameters.Select(one => $", FingerprintAdder<{one}> add{one}"));
        part.Line("/// <summary>Adds everything that later steps depend on.</summary>");
        part.Open($"public {modifier}void AddTo(ref Fingerprint fingerprint{adders})");
        if (isDerived) part.Line("base.AddTo(ref fingerprint);");
        foreach (var field in StateFields.Of(type).Where(field => !StateFields.IsCollaborator(field)))
            Add(field.Type, StateFields.NameOf(field), field);
        for (var i = 0; i < _held.Count; i++)
        {
            part.Open($"void Add{i}({_held[i].Type.Code()} value, ref Fingerprint fingerprint)");
            AddHeld(_held[i].Type, _held[i].Holder);
            part.Close();
        }

        if (type.IsSealed) return;
        foreach (var derived in type.Cases().Where(derived => !HasAddTo(derived)))
            part.Refuse(derived, $"{derived.Name} derives from {type.Name}; mark it [Fingerprinted] too");
    }

    private void Add(ITypeSymbol type, string value, IFieldSymbol holder) =>
        part.Line(Plain(type, value) is { } plain
            ? $"fingerprint.Add({plain});"
            : $"{AdderOf(type, holder)}({value}, ref fingerprint);");

    private string AdderOf(ITypeSymbol type, IFieldSymbol holder)
    {
        if (type is ITypeParameterSymbol) return $"add{type.Name}";
        var index = _held.FindIndex(held => held.Type.Is(type));
        if (index < 0) _held.Add((type, holder));
        return $"Add{(index < 0 ? _held.Count - 1 : index)}";
    }

    private void AddHeld(ITypeSymbol type, IFieldSymbol holder)
    {
        if (Plain(type, "value") is not null)
        {
            Add(type, "value", holder);
            return;
        }

        var isAbsent = type.Name == "ImmutableArray" ? "value.IsDefault" : "value is null";
        if (type.IsReferenceType || type.InsideNullable() is not null || type.Name == "ImmutableArray")
        {
            part.Line($"fingerprint.Add({isAbsent});");
            part.Line($"if ({isAbsent}) return;");
        }

        if (type.InsideNullable() is { } inner) Add(inner, "value.Value", holder);
        else if (HasAddTo(type)) AddMachine((INamedTypeSymbol)type, holder);
        else if (type.Element() is { } element) AddElements(type, element, holder);
        else if (type is INamedTypeSymbol { IsTupleType: true } tuple) AddTuple(tuple, holder);
        else if (type is INamedTypeSymbol { Name: "KeyValuePair" } pair) AddPair(pair, holder);
        else if (type is { TypeKind: TypeKind.Class or TypeKind.Struct, DeclaringSyntaxReferences: not [] })
            AddMembers(type, holder);
        else Refuse(holder, $"{type.Name} has no fingerprint. Use a type that has one");
    }

    private void AddMachine(INamedTypeSymbol type, IFieldSymbol holder)
    {
        var adders = type.TypeArguments.Select(argument => $", {AdderOf(argument, holder)}");
        part.Line($"value.AddTo(ref fingerprint{string.Concat(adders)});");
    }

    private void AddElements(ITypeSymbol type, ITypeSymbol element, IFieldSymbol holder)
    {
        if (type.Name is "Dictionary" or "HashSet" or "FrozenDictionary" or "FrozenSet")
            Refuse(holder, $"{type.Name} has no fixed order. Use SortedMap, SortedKeys or ArrivalTable");
        var collection = $"System.Collections.Generic.IReadOnlyCollection<{element.Code()}>";
        part.Line($"fingerprint.Add((long)(({collection})value).Count);");
        part.Open("foreach (var element in value)");
        Add(element, "element", holder);
        part.Close();
    }

    private void AddTuple(INamedTypeSymbol tuple, IFieldSymbol holder)
    {
        for (var i = 0; i < tuple.TupleElements.Length; i++)
            Add(tuple.TupleElements[i].Type, $"value.Item{i + 1}", holder);
    }

    private void AddPair(INamedTypeSymbol pair, IFieldSymbol holder)
    {
        Add(pair.TypeArguments[0], "value.Key", holder);
        Add(pair.TypeArguments[1], "value.Value", holder);
    }

    private void AddMembers(ITypeSymbol type, IFieldSymbol holder)
    {
        foreach (var field in StateFields.Of(type))
        {
            var name = StateFields.NameOf(field);
            if (!StateFields.IsParameter(field)
                && part.Compilation.IsSymbolAccessibleWithin(field.AssociatedSymbol ?? field, part.Type))
                Add(field.Type, $"value.{name}", field);
            else
            {
                Refuse(holder, $"{type.Name}.{name} is private. Mark {type.Name} [Fingerprinted]");
                return;
            }
        }

        if (type.IsSealed) return;
        var number = 0;
        foreach (var derived in type.Cases().OrderBy(one => one.Code(), StringComparer.Ordinal))
        {
            part.Open($"if (value is {derived.Code()} case{++number})");
            part.Line($"fingerprint.Add({number}L);");
            Add(derived, $"case{number}", holder);
            part.Close();
        }
    }

    private void Refuse(IFieldSymbol holder, string why) => part.Refuse(
        holder,
        $"{StateFields.NameOf(holder)} cannot be added to the fingerprint of {part.Type.Name}: "
        + $"{why}. {Advice}");
}
