using Microsoft.CodeAnalysis;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>Writes the codec of a type that is marked <c>[Encoded]</c>.</summary>
internal sealed class CodecSource(Part part)
{
    /// <summary><c>FieldWriter.FieldMax</c>.</summary>
    private const int NumberMax = 4095;

    /// <summary>A reader remembers only whether it has seen the fields up to this one.</summary>
    private const int RequiredMax = 63;

    private const string Writer = "FieldWriter writer";
    private const string Reader = "ref FieldReader reader";

    public static void Write(Part part)
    {
        var source = new CodecSource(part);
        var marker = part.Type.Marker("Encoded")!;
        if (marker.ConstructorArguments is [{ Value: INamedTypeSymbol kinds }]) source.WriteCases(kinds);
        else if (marker.Option("Of") is INamedTypeSymbol type) source.WriteMethods(type, "private", "Fields");
        else source.WriteMethods(part.Type, "public", "");
    }

    private static bool HasOwn(INamedTypeSymbol type, string method) => !type.GetMembers(method).IsEmpty;

    private static IEnumerable<Field> InOrder(List<Field> fields) => fields.OrderBy(field => field.Place);

    private static string ValueOf(Field field)
    {
        // A list is only made for its first element.
        if (field.IsList) return $"({field.Type.Code()}?){field.Local} ?? []";
        if (!field.IsFlat) return field.Local;
        var value = Construction((INamedTypeSymbol)field.ValueType, field.Inner);
        return field.IsNullable ? $"reader.HasSeen({field.Number}) ? {value} : null" : value;
    }

    private static string Construction(INamedTypeSymbol type, List<Field> fields)
    {
        var arguments = type.Parameters().Select(parameter =>
            fields.Find(field => field.Member.Is(parameter)) is { } field ? ValueOf(field) : "default");
        var properties = InOrder(fields).Where(field => field.Member is IPropertySymbol)
            .Select(field => $"{field.Member.Name} = {ValueOf(field)}");
        return $"new {type.Code()}({string.Join(", ", arguments)}) {{ {string.Join(", ", properties)} }}";
    }

    /// <summary>Writes the methods that choose among the records that derive from the type.</summary>
    private void WriteCases(INamedTypeSymbol kinds)
    {
        var (type, kind) = (part.Type.Code(), kinds.Code());
        var cases = part.Type.Cases().Where(one => one.Marker("NotEncoded") is null).ToList();
        foreach (var one in cases.Where(one => kinds.GetMembers(one.Name).IsEmpty))
            part.Refuse(one, $"{one.Name} has no number; add {one.Name} to {kinds.Name}");
        cases.RemoveAll(one => kinds.GetMembers(one.Name).IsEmpty);
        const string Unhandled = "throw new System.Diagnostics.UnreachableException($\"unhandled {value}\")";

        part.Open($"internal static {kind} KindOf({type} value) => value switch");
        foreach (var one in cases) part.Line($"{one.Code()} => {kind}.{one.Name},");
        part.Line($"_ => {Unhandled},");
        part.Close(";");

        part.Open($"internal static void WriteFields({Writer}, {kind} kind, {type} value)");
        part.Open("switch (kind)");
        foreach (var one in cases)
            part.Line($"case {kind}.{one.Name}: {Method(one, "Write")}(writer, ({one.Code()})value); break;");
        part.Line($"default: {Unhandled};");
        part.Close();
        part.Close();

        part.Open($"internal static {type}? ReadFields({Reader}, {kind} kind) => kind switch");
        foreach (var one in cases) part.Line($"{kind}.{one.Name} => {Method(one, "Read")}(ref reader),");
        part.Line("_ => null,");
        part.Close(";");
        foreach (var one in cases) WriteMethods(one, "private", one.Name);

        static string Method(INamedTypeSymbol one, string verb) =>
            HasOwn(one, verb) ? $"{one.Code()}.{verb}" : verb + one.Name;
    }

    private void WriteMethods(INamedTypeSymbol type, string access, string suffix)
    {
        if (HasOwn(type, "Write") && HasOwn(type, "Read")) return;
        var fields = FieldsOf(type, offset: 0);
        List<Field> leaves = [.. fields.SelectMany(field => field.Leaves)];
        Check(leaves);
        var codes = leaves.ToDictionary(field => field, field => FieldValue.Of(field, part));
        if (!HasOwn(type, "Write"))
        {
            part.Open($"{access} static void Write{suffix}({Writer}, {type.Code()} value)");
            foreach (var field in InOrder(fields)) WriteField(field, "value", codes);
            part.Close();
        }

        if (HasOwn(type, "Read")) return;
        var result = type.Code() + (type.IsValueType ? "" : "?");
        var others = fields.Exists(field => field.IsByHand) ? ", ref OtherFields others" : "";
        part.Open($"{access} static {result} Read{suffix}({Reader}{others})");
        ReadFields([.. InOrder(leaves).Select(field => (field, codes[field]))]);
        Require(fields);
        part.Line("if (reader.Fault is not null) return default;");
        Construct(type, fields);
        part.Close();
    }

    private List<Field> FieldsOf(INamedTypeSymbol type, int offset)
    {
        var isUnbounded = part.Type.Marker("Encoded")!.Option("IsUnbounded") is true;
        var fields = new List<Field>();
        foreach (var parameter in type.Parameters().Where(one => one.Marker("NotEncoded") is null))
        {
            // A parameter that is passed on to the base record or to a property is declared there.
            var marker = type.WithBases().SelectMany(Symbols.Parameters).Concat(type.GetMembers())
                .Where(one => one.Name == parameter.Name)
                .Select(one => one.Marker("Field")).FirstOrDefault(one => one is not null);
            if (marker is not null)
                fields.Add(new Field(parameter, parameter.Type, marker, offset, isUnbounded));
            else part.Refuse(parameter, $"{parameter.Name} would not be sent; give it a [Field]");
        }

        foreach (var member in type.WithBases().SelectMany(one => one.GetMembers()).OfType<IPropertySymbol>())
        {
            if (member.Marker("Field") is { } marker && !fields.Exists(one => one.Member.Name == member.Name))
                fields.Add(new Field(member, member.Type, marker, offset, isUnbounded));
            else if (member is { SetMethod: not null } && member.Marker("JobField") is not null
                && member.Marker("Field") is null)
                part.Refuse(member, $"{member.Name} would not be sent; give it a [Field]");
        }

        foreach (var flat in fields.Where(field => field.IsFlat))
            flat.Inner.AddRange(FieldsOf((INamedTypeSymbol)flat.ValueType, flat.Number - 1));
        return fields;
    }

    private void Check(List<Field> fields)
    {
        foreach (var field in fields)
        {
            var (name, most) = (field.Member.Name, field.IsRequired ? RequiredMax : NumberMax);
            if (field.Number < 1 || field.Number > most)
                part.Refuse(field.Member, $"{name} has the number {field.Number}; use 1 to {most}");
            if (fields.Find(other => other.Number == field.Number) is { } first && first != field)
                part.Refuse(field.Member, $"{name} has the number of {first.Member.Name}; use a new one");
            if (field is { IsList: true, CountMax: null })
                part.Refuse(field.Member, $"{name} has no bound; add CountMax to its [Field]");
        }
    }

    /// <param name="owner">The record that has the field, as code.</param>
    private void WriteField(Field field, string owner, Dictionary<Field, FieldValue> codes)
    {
        var (value, local) = ($"{owner}.{field.Member.Name}", $"field{field.Number}");
        if (field.IsFlat)
        {
            part.Open($"if ({value} is {{ }} flat{field.Number})");
            foreach (var inner in InOrder(field.Inner)) WriteField(inner, $"flat{field.Number}", codes);
            part.Close();
            return;
        }

        var code = codes[field];
        if (field.IsByHand) part.Line($"Write{field.Member.Name}(writer, value);");
        else if (field.IsList)
        {
            var count = $"{value}.Count";
            if (field.IsClipped) count = $"System.Math.Min({count}, {field.CountMax})";
            part.Line($"for (int i = 0, count = {count}; i < count; i++) {code.Write($"{value}[i]")}");
        }
        else if (field.IsNullable) part.Line($"if ({value} is {{ }} {local}) {code.Write(local)}");
        else if (field.IsAlwaysWritten) part.Line(code.Write(value));
        else if (field.Default is { } usual) part.Line($"if ({value} != {usual}) {code.Write(value)}");
        else part.Line($"if ({code.IsThere(value)}) {code.Write(value)}");
    }

    private void ReadFields(List<(Field Field, FieldValue Code)> fields)
    {
        foreach (var (field, code) in fields)
        {
            var (local, empty) = (field.Local, field.Default ?? code.Empty);
            part.Line(field.IsList
                ? $"System.Collections.Generic.List<{field.ValueType.Code()}>? {local} = null;"
                : $"{field.Type.Code()} {local} = {(field.IsNullable ? "null" : empty)};");
        }

        part.Open("while (reader.Next(out var number))");
        part.Open("switch (number)");
        foreach (var (field, code) in fields.Where(one => !one.Field.IsByHand))
        {
            var (local, name, most) = (field.Local, $"\"{field.Name}\"", field.CountMax ?? 0);
            var read = !field.IsList ? $"{local} = {code.Read}"
                : code.NestedReader is { } nested
                ? $"reader.Element({name}, {local} ??= [], {most}, {nested})"
                : $"if (reader.HasRoom({name}, ({local} ??= []).Count, {most})) {local}.Add({code.Read})";
            part.Line($"case {field.Number}: {read}; break;");
        }

        var hasOthers = fields.Exists(one => one.Field.IsByHand);
        part.Line($"default: {(hasOthers ? "others.Read(ref reader, number); " : "")}break;");
        part.Close();
        part.Close();
    }

    private void Require(List<Field> fields)
    {
        foreach (var field in InOrder(fields))
        {
            if (field.IsFlat)
            {
                part.Open($"if ({(field.IsNullable ? $"reader.HasSeen({field.Number})" : "true")})");
                Require(field.Inner);
                part.Close();
            }
            else if (field.IsRequired) part.Line($"reader.Require({field.Number}, \"{field.Name}\");");
        }
    }

    private void Construct(INamedTypeSymbol type, List<Field> fields)
    {
        part.Line($"var value = {Construction(type, fields)};");
        if (type.GetMembers("AfterRead") is not [IMethodSymbol after])
        {
            part.Line("return value;");
            return;
        }

        part.Line($"{(after.ReturnsVoid ? "" : "value = ")}value.AfterRead(ref reader);");
        part.Line("return reader.Fault is null ? value : default;");
    }
}
