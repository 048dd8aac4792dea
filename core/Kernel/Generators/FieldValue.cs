using Microsoft.CodeAnalysis;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>The code for one value of a field.</summary>
/// <param name="Write">Makes the statement that writes a value.</param>
/// <param name="Read">The expression that reads a value.</param>
/// <param name="IsThere">Makes the condition that a value is not empty.</param>
/// <param name="Empty">The value of a field that is not there.</param>
internal sealed record FieldValue(
    Func<string, string> Write, string Read, Func<string, string> IsThere, string Empty = "default")
{
    /// <summary>The method that reads nested fields; null for a plain value.</summary>
    public string? NestedReader { get; private init; }

    public static FieldValue Of(Field field, Part part)
    {
        var (type, number, name) = (field.ValueType, field.Number, $"\"{field.Name}\"");
        if (field.IsByHand) return new(_ => "", "default", _ => "true");
        if (field.Codec is not null) return WithCodec(field, part);
        if (field.IsEnum) return Choice(field);
        if ((type.IsBytes() || type.Name == "String") && field.Max is null)
            part.Refuse(field.Member, $"{field.Member.Name} has no bound; add Max to its [Field]");
        return type.Name switch
        {
            "Int32" => Quantity(field, "", "(int)", int.MaxValue),
            "Int64" => Quantity(field, "", ""),
            "Duration" when field.InMilliseconds =>
                Quantity(field, ".Milliseconds", "Duration.FromMilliseconds") with
                {
                    IsThere = value => $"{value}.Nanoseconds > 0",
                },
            "Duration" or "Instant" => Quantity(field, ".Nanoseconds", $"new {type.Name}"),
            "WallTime" => Quantity(field, ".UnixMilliseconds", "new WallTime"),
            "Boolean" => new(value => $"writer.Flag({number}, {value});", $"reader.Flag({name})", v => v),
            "UInt64" => new(
                value => $"writer.Bits({number}, {value});", $"reader.Bits({name})", IsNotDefault),
            "BootId" => new(
                value => $"writer.Bits({number}, {value}.Value);",
                $"new BootId(reader.Bits({name}))",
                IsNotDefault),
            "NodeId" => new(
                value => $"writer.Text({number}, {value}.Name);", $"reader.Node({name})", IsNotDefault),
            "String" => Text(field),
            _ when type.IsBytes() => new(
                value => $"writer.Bytes({number}, {value}.Span);",
                $"reader.Bytes({name}, {field.Max ?? 0}).ToArray()",
                value => $"!{value}.IsEmpty"),
            _ => WithCodec(field, part),
        };
    }

    private static string IsNotDefault(string value) => $"{value} != default";

    /// <param name="unit">The property that gives the number.</param>
    /// <param name="make">What makes a value of a number.</param>
    private static FieldValue Quantity(Field field, string unit, string make, long most = long.MaxValue)
    {
        var min = Math.Max(field.Min, -most - 1);
        var bounds = FormattableString.Invariant($"{min}L, {field.Max ?? most}L");
        return new(
            value => field.IsClipped
                ? $"writer.Number({field.Number}, System.Math.Clamp({value}{unit}, {bounds}));"
                : $"writer.Number({field.Number}, {value}{unit});",
            $"{make}(reader.Number(\"{field.Name}\", {bounds}))",
            value => $"{value}{unit} {(min < 0 ? "!=" : ">")} 0");
    }

    private static FieldValue Choice(Field field)
    {
        var numbers = field.ValueType.GetMembers().OfType<IFieldSymbol>()
            .Select(member => Convert.ToInt32(member.ConstantValue, null)).ToList();
        var (first, last) = (numbers.Min(), numbers.Max());
        var gaps = Enumerable.Range(first, last - first).Except(numbers);
        var unused = $"[{string.Join(", ", gaps)}]";
        var read = $"reader.Choice(\"{field.Name}\", {field.Min}, {field.Max ?? last}, {unused})";
        return new(
            value => $"writer.Number({field.Number}, (long){value});",
            $"({field.ValueType.Code()}){read}",
            IsNotDefault);
    }

    private static FieldValue Text(Field field) => new(
        value => field.IsClipped
            ? $"writer.Text({field.Number}, ClippedText.Of({value}, {field.Max ?? 0}));"
            : $"writer.Text({field.Number}, {value});",
        $"reader.Text(\"{field.Name}\", {field.Max ?? 0})",
        value => $"{value}.Length > 0",
        "\"\"");

    /// <summary>A value whose methods are in the field's codec, in its own type, in the class whose name is
    /// the type's with "Fields" after it, or in the class that is being written.</summary>
    private static FieldValue WithCodec(Field field, Part part)
    {
        var type = field.ValueType;
        var beside = part.Compilation.GetSymbolsWithName(type.Name + "Fields", SymbolFilter.Type);
        var methods = new[] { field.Codec, type }.Concat(beside)
            .Append(type.Marker("Encoded") is null ? part.Type : null).OfType<ITypeSymbol>()
            .SelectMany(home => home.GetMembers().OfType<IMethodSymbol>())
            .Where(method => method.IsStatic && part.Compilation.IsSymbolAccessibleWithin(method, part.Type))
            .ToList();
        var write = methods.Find(method => Writes(method, type));
        var read = methods.Find(method => Reads(method, type));
        if ((write is null || read is null) && type.Marker("Encoded") is null)
        {
            part.Refuse(field.Member, $"{field.Member.Name} cannot be encoded. Mark {type.Name} [Encoded], "
                + "or name a Codec with static Write and Read methods for it");
            return new(_ => "", "default", _ => "true");
        }

        var writer = write is null ? $"{type.Code()}.Write" : $"{write.ContainingType.Code()}.{write.Name}";
        var reader = read is null ? $"{type.Code()}.Read" : $"{read.ContainingType.Code()}.{read.Name}";
        var empty = type.GetMembers().FirstOrDefault(member => member.Name is "Empty" or "None");
        var isNested = read?.Parameters.Length != 2;
        var name = $"\"{field.Name}\"";
        return new(
            value => write?.Parameters.Length == 3
                ? $"{writer}(writer, {field.Number}, {value});"
                : $"{{ var at = writer.Begin({field.Number}); {writer}(writer, {value}); writer.End(at); }}",
            isNested ? $"reader.Nested({name}, {reader})" : $"{reader}(ref reader, {name})",
            value => $"!{value}.IsEmpty",
            empty is null ? "default" : $"{type.Code()}.{empty.Name}")
        {
            NestedReader = isNested ? reader : null,
        };
    }

    private static bool Writes(IMethodSymbol method, ITypeSymbol type) =>
        method.Name.StartsWith("Write", StringComparison.Ordinal)
        && method.Parameters is [{ Type.Name: "FieldWriter" }, .., var value] and { Length: <= 3 }
        && value.Type.Is(type);

    private static bool Reads(IMethodSymbol method, ITypeSymbol type) =>
        method.Name.StartsWith("Read", StringComparison.Ordinal)
        && method.Parameters is [{ Type.Name: "FieldReader" }] or [_, { Type.Name: "String" }]
        && method.ReturnType.Is(type);
}
