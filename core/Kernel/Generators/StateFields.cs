using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>Decides which fields of a type are state, and so belong in its fingerprint.</summary>
internal static class StateFields
{
    /// <summary>The fields that the type itself declares. Those of properties and of the parameters of a
    /// primary constructor count too.</summary>
    /// <remarks>By name, because the order of a partial type's members is that of its files, and MSBuild and
    /// the simulator list files differently.</remarks>
    public static IEnumerable<IFieldSymbol> Of(ITypeSymbol type) => Stored(type)
        .Where(field => field.Marker("NotInFingerprint") is null && !IsLeftOut(field.Type))
        .OrderBy(field => field.Name, StringComparer.Ordinal);

    /// <summary>Whether the primary constructor was given this object. Its owner adds it.</summary>
    public static bool IsCollaborator(IFieldSymbol field) =>
        IsParameter(field)
        && field.Type is { IsReferenceType: true, IsRecord: false, Name: not "String" }
        && field.Type.Element() is null;

    /// <summary>The name under which code reads the field.</summary>
    // The compiler names the field of a property <Name>k__BackingField, that of a parameter <name>P.
    public static string NameOf(IFieldSymbol field) =>
        field.Name.Split('<', '>') is [_, var name, _] ? name : field.Name;

    public static bool IsParameter(IFieldSymbol field) => field.Name.EndsWith(">P", StringComparison.Ordinal);

    private static IEnumerable<IFieldSymbol> Stored(ITypeSymbol type) =>
        type.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic);

    private static bool IsLeftOut(ITypeSymbol type) =>
        type.Marker("NotInFingerprint") is not null
        || type.Name.EndsWith("Config", StringComparison.Ordinal)
        || HasNoState(type);

    /// <summary>Whether it is a class that only reads what its primary constructor was given.</summary>
    private static bool HasNoState(ITypeSymbol type) =>
        type is { TypeKind: TypeKind.Class, IsSealed: true, BaseType.SpecialType: SpecialType.System_Object }
        && type.Marker("Fingerprinted") is null
        && Stored(type).Any()
        && Stored(type).All(field => IsParameter(field) && !IsAssigned(NameOf(field), type));

    private static bool IsAssigned(string name, ITypeSymbol type) => type.DeclaringSyntaxReferences
        .SelectMany(declaration => declaration.GetSyntax().DescendantNodes())
        .Select(node => node switch
        {
            AssignmentExpressionSyntax assignment => assignment.Left,
            PostfixUnaryExpressionSyntax step => step.Operand,
            PrefixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } step => step.Operand,
            _ => null,
        })
        .Any(target => target is IdentifierNameSyntax assigned && assigned.Identifier.Text == name);
}
