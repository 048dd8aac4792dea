using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Writes many mutants into one copy of core's sources, each behind a switch (mutant
/// schemata).</summary>
/// <remarks>A changed method gets one body for each of its mutants. So core is compiled and optimized once
/// for all of them. A change outside a method, of a constant for example, cannot have a switch.</remarks>
internal static class MutantSwitches
{
    public const string Type = "MutantSwitch";

    /// <summary>Holds the number of the mutant that is on, from 1.</summary>
    public const string Field = "On";

    public const string Declaration = $"public static class {Type} {{ public static int {Field}; }}";

    /// <summary>The file's text with switches.</summary>
    /// <param name="switched">Gets the name of each mutant with a switch, in the order of their
    /// numbers.</param>
    public static string Write(SyntaxTree file, IEnumerable<Mutant> mutants, List<string> switched)
    {
        var variants = new List<Variant>();
        foreach (var mutant in mutants)
        {
            if (VariantOf(file, mutant, switched.Count + 1) is not { } variant) continue;
            switched.Add(mutant.Name);
            variants.Add(variant);
        }

        var changes = variants.GroupBy(variant => variant.Body).Select(body => Change(body.Key, body));
        return file.GetText().WithChanges(changes).ToString();
    }

    private static Variant? VariantOf(SyntaxTree file, Mutant mutant, int number)
    {
        var source = file.GetText().ToString();
        if (mutant.Apply(source, out _) is not { } changed) return null;
        var member = file.GetRoot().FindToken(source.AsSpan().CommonPrefixLength(changed)).Parent!
            .AncestorsAndSelf()
            .FirstOrDefault(one => one is MemberDeclarationSyntax or AccessorDeclarationSyntax);
        var body = member?.ChildNodes().OfType<ArrowExpressionClauseSyntax>().FirstOrDefault()?.Expression
            ?? (SyntaxNode?)member?.ChildNodes().OfType<BlockSyntax>().FirstOrDefault();
        if (body is null) return null;
        var before = source[..body.GetFirstToken().GetPreviousToken().Span.End];
        var after = source[body.Span.End..];
        if (!changed.StartsWith(before, StringComparison.Ordinal)) return null;
        if (!changed.AsSpan(before.Length).EndsWith(after, StringComparison.Ordinal)) return null;
        var text = changed[before.Length..^after.Length];
        SyntaxNode parsed =
            body is BlockSyntax ? SyntaxFactory.ParseStatement(text) : SyntaxFactory.ParseExpression(text);
        // The compiler names the mutant in its errors.
        return parsed.ContainsDiagnostics
            ? null
            : new Variant(body, number, $"\n#line 1 \"{mutant.Name}\"\n{text}\n#line default\n");
    }

    private static TextChange Change(SyntaxNode body, IEnumerable<Variant> variants)
    {
        if (body is BlockSyntax) return new TextChange(body.Span, Branches("{0}"));
        var member = body.Parent!.Parent!;
        var block = Branches(HasResult(member) ? "{{ return {0}; }}" : "{{ {0}; }}");
        return new TextChange(
            TextSpan.FromBounds(body.Parent.SpanStart, member.Span.End),
            member is BasePropertyDeclarationSyntax ? $"{{ get {block} }}" : block);

        string Branches(string form) => "{ "
            + string.Concat(variants.Select(variant =>
                $"if ({Type}.{Field} == {variant.Number}) {string.Format(null, form, variant.Text)} else "))
            + $"{string.Format(null, form, body)} }}";
    }

    private static bool HasResult(SyntaxNode member) => member switch
    {
        MethodDeclarationSyntax method => method.ReturnType.ToString() != "void",
        AccessorDeclarationSyntax accessor => accessor.IsKind(SyntaxKind.GetAccessorDeclaration),
        _ => member is not ConstructorDeclarationSyntax,
    };

    private sealed record Variant(SyntaxNode Body, int Number, string Text);
}
