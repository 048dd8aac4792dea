using Microsoft.CodeAnalysis;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>Questions about types and members that the generators ask.</summary>
internal static class Symbols
{
    /// <summary>The name of a type in generated code.</summary>
    public static string Code(this ITypeSymbol type) =>
        type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);

    public static bool Is(this ISymbol? symbol, ISymbol? other) =>
        SymbolEqualityComparer.Default.Equals(symbol, other);

    /// <param name="name">Without the ending "Attribute".</param>
    public static AttributeData? Marker(this ISymbol symbol, string name) =>
        symbol.GetAttributes().FirstOrDefault(marker => marker.AttributeClass?.Name == name + "Attribute");

    /// <summary>The type and its base types, without those of the runtime.</summary>
    public static IEnumerable<INamedTypeSymbol> WithBases(this ITypeSymbol type)
    {
        var part = type as INamedTypeSymbol;
        for (; part is { SpecialType: SpecialType.None }; part = part.BaseType) yield return part;
    }

    /// <summary>The types of the same assembly that derive directly from this one.</summary>
    public static IEnumerable<INamedTypeSymbol> Cases(this ITypeSymbol type) =>
        TypesIn(type.ContainingAssembly.GlobalNamespace).Where(other => other.BaseType.Is(type));

    /// <summary>The T of a <c>Nullable&lt;T&gt;</c>; null for any other type.</summary>
    public static ITypeSymbol? InsideNullable(this ITypeSymbol type) =>
        type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T
            ? ((INamedTypeSymbol)type).TypeArguments[0]
            : null;

    /// <summary>The type of a collection's elements; null for any other type.</summary>
    public static ITypeSymbol? Element(this ITypeSymbol type) =>
        type.AllInterfaces.Prepend(type).OfType<INamedTypeSymbol>()
            .FirstOrDefault(one => one.MetadataName == "IReadOnlyCollection`1")?.TypeArguments[0];

    public static bool IsBytes(this ITypeSymbol type) => type is INamedTypeSymbol
    {
        Name: "ReadOnlyMemory", TypeArguments: [{ SpecialType: SpecialType.System_Byte }],
    };

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol outer) =>
        outer.GetTypeMembers().SelectMany(type => TypesIn(type).Prepend(type))
            .Concat((outer as INamespaceSymbol)?.GetNamespaceMembers().SelectMany(TypesIn) ?? []);

    /// <summary>Those of a record's own constructor.</summary>
    public static IEnumerable<IParameterSymbol> Parameters(this INamedTypeSymbol type) =>
        type.InstanceConstructors.FirstOrDefault(one => !one.IsImplicitlyDeclared)?.Parameters ?? [];

    /// <summary>A named argument; null if it is not given.</summary>
    public static object? Option(this AttributeData marker, string name) =>
        marker.NamedArguments.FirstOrDefault(option => option.Key == name).Value.Value;
}
