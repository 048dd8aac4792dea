using Microsoft.CodeAnalysis;

namespace Hyperscale.Det.Generators;

/// <summary>Writes the table of fields of a type that is marked <c>[JobBlock]</c>, and the access to their
/// values.</summary>
internal static class JobBlockSource
{
    public const string Home = "global::Hyperscale.Det.Declarations.";

    public static void Write(Part part)
    {
        var type = part.Type.Code();
        var fields = part.Type.Parameters().Concat(part.Type.GetMembers())
            .Where(member => member.Marker("JobField") is not null)
            .Select(member => new JobField(member, part)).ToList();
        var table = part.Type.Marker("JobBlock")!.ConstructorArguments[0].Value;
        part.Implement($"{Home}IJobBlock<{type}>");
        part.Line($"public static readonly {Home}DeclaredFields Declared = new(\"{table}\", [");
        foreach (var field in fields) part.Line($"    {field.Declaration()},");
        part.Line("]);");
        part.Line($"{Home}DeclaredFields {Home}IJobBlock.Fields => Declared;");
        Switch($"object? {Home}IJobBlock.ValueOf(int index, {Home}IJobBlock? around)", f => f.Get(), "null");
        Switch($"int {Home}IJobBlock.SinceOf(int index)", field => field.Since(), "0");
        Switch($"{type} {Home}IJobBlock<{type}>.WithValue(int index, object? value)", f => f.Set(), "this");

        void Switch(string head, Func<JobField, string?> codeOf, string otherwise)
        {
            part.Open($"{head} => index switch");
            for (var i = 0; i < fields.Count; i++)
                if (codeOf(fields[i]) is { } code) part.Line($"{i} => {code},");
            part.Line($"_ => {otherwise},");
            part.Close(";");
        }
    }
}
