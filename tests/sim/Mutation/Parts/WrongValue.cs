using Hyperscale.Det.Sim.Mutation;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Hyperscale.Det.Tests.Sim.Mutation.Parts;

/// <summary>A property or method of core that gives all who ask it a wrong value.</summary>
/// <param name="Member">Its type and its name, such as <c>SloSummary.Score</c>.</param>
/// <param name="Value">In C#. For a property, <c>right</c> stands for the right value.</param>
internal sealed record WrongValue(string Member, string Value)
{
    /// <summary>The part of a decision that has it.</summary>
    public string Part { get; init; } = Member.Split('.')[0];

    /// <summary>Compiles core with a switch for each. The first has number 1.</summary>
    public static byte[][] Compile(IReadOnlyList<WrongValue> all) =>
        MutantCompiler.Rewritten(
            file => file.GetText()
                .WithChanges(all.SelectMany((one, at) => one.ListChanges(file.GetRoot(), at + 1))
                    .OrderBy(change => change.Span.Start))
                .ToString(),
            () => all.Count, out var fault) ?? throw new InvalidDataException(fault);

    private IEnumerable<TextChange> ListChanges(SyntaxNode file, int number)
    {
        var (typeName, name) = (Member.Split('.')[0], Member.Split('.')[1]);
        var isOn =
            $"{MutantSwitches.Hit(number)} && {MutantSwitches.Type}.{MutantSwitches.Field} == {number}";
        var types = file.DescendantNodes(node => node is not BlockSyntax).OfType<TypeDeclarationSyntax>();
        foreach (var type in types.Where(one => one.Identifier.Text == typeName))
        {
            if (type.ParameterList?.Parameters.FirstOrDefault(one =>
                one.Identifier.Text == name) is { } field)
                yield return AddMember(
                    type,
                    $"public {field.Type} {name} {{ get => {Choose(isOn, "field")}; init; }} = {name};");
            foreach (var member in type.Members)
                if (Change(member, name, isOn) is { } change) yield return change;
        }
    }

    private TextChange? Change(MemberDeclarationSyntax member, string name, string isOn) => member switch
    {
        MethodDeclarationSyntax method when method.Identifier.Text == name => method.Body is { } body
            ? Insert(body.OpenBraceToken.Span.End, $"if ({isOn}) return {Value};")
            : Wrap(method.ExpressionBody!.Expression, isOn),
        PropertyDeclarationSyntax property when property.Identifier.Text == name =>
            property.ExpressionBody is { } body
                ? Wrap(body.Expression, isOn)
                : new TextChange(
                    property.AccessorList!.Accessors[0].Span, $"get => {Choose(isOn, "field")};"),
        _ => null,
    };

    private TextChange Wrap(ExpressionSyntax right, string isOn) =>
        new(right.Span, Choose(isOn, $"({right})"));

    private string Choose(string isOn, string right) =>
        $"{isOn} ? {Value.Replace("right", right, StringComparison.Ordinal)} : {right}";

    private static TextChange AddMember(TypeDeclarationSyntax type, string member) =>
        type.OpenBraceToken.IsKind(SyntaxKind.None)
            ? new TextChange(type.SemicolonToken.Span, $"{{ {member} }}")
            : Insert(type.OpenBraceToken.Span.End, member);

    private static TextChange Insert(int at, string text) => new(new TextSpan(at, 0), text);
}
