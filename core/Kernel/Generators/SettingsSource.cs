using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>Writes the list of settings of a record that is marked <c>[Settings]</c>.</summary>
internal static class SettingsSource
{
    public static void Write(Part part)
    {
        var type = part.Type.Code();
        part.Line($"public static System.Collections.Generic.IReadOnlyList<Setting<{type}>> Declared =>");
        part.Line("[");
        foreach (var member in MembersOf(part.Type).Where(one => one.Marker("Setting") is not null))
            if (Declare(member, part) is { } code) part.Line($"    {code},");
        part.Line("];");
    }

    private static IEnumerable<ISymbol> MembersOf(INamedTypeSymbol type) =>
        type.Parameters().Concat(type.GetMembers());

    private static string? Declare(ISymbol member, Part part)
    {
        var whole = (member as IParameterSymbol)?.Type ?? ((IPropertySymbol)member).Type;
        var (type, marker) = (whole.InsideNullable() ?? whole, member.Marker("Setting")!);
        var head = $"<{part.Type.Code()}, {type.Code()}>("
            + string.Join(", ", marker.ConstructorArguments.Select(text => text.ToCSharpString()));
        var access = $"c => c.{member.Name}, (c, value) => c with {{ {member.Name} = value }}";
        if (ChoicesOf(type) is { } choices) return $"new ChoiceSetting{head}, [{choices}], {access})";

        var syntax = type.Name switch
        {
            nameof(Int32) => "Whole",
            nameof(Double) => "Real",
            "Duration" => "Time",
            _ => null,
        };
        var (min, max) = (Bound(marker.Option("Min"), type, part), Bound(marker.Option("Max"), type, part));
        if (syntax is not null && min is not null && max is not null)
            return $"new RangeSetting{head}, SettingSyntax.{syntax}, {access}, {min}, {max})";
        part.Refuse(
            member,
            syntax is null
                ? "a setting is a bool, an enum, an int, a double or a Duration"
                : "a setting needs Min and Max: numbers, durations such as \"30s\", or names of members");
        return null;
    }

    private static string? ChoicesOf(ITypeSymbol type) =>
        type.SpecialType == SpecialType.System_Boolean ? """("true", true), ("false", false)"""
        : type.TypeKind != TypeKind.Enum ? null
        : string.Join(", ", type.GetMembers().OfType<IFieldSymbol>()
            .Select(one => $"(\"{WordOf(one.Name)}\", {type.Code()}.{one.Name})"));

    // LogOnly is log_only.
    private static string WordOf(string name) => Regex.Replace(name, "(?<=.)[A-Z]", "_$0").ToLowerInvariant();

    private static string? Bound(object? given, ITypeSymbol type, Part part)
    {
        if (given is not string text)
        {
            return given is null || type.Name == "Duration"
                ? null
                : $"new(_ => {SymbolDisplay.FormatPrimitive(given, false, false)}, null)";
        }

        if (MembersOf(part.Type).FirstOrDefault(member => member.Name == text) is { } other)
            return $"new(c => c.{text}, \"{other.Marker("Setting")?.ConstructorArguments[0].Value}\")";
        return type.Name == "Duration" && Regex.IsMatch(text, "^([0-9]+(ms|s|m|h|d))+$")
            ? $"new(_ => SettingSyntax.Time.Parse(\"{text}\").Value, null)"
            : null;
    }
}
