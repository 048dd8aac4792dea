using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Writes many mutants into one copy of core's sources, each behind a switch (mutant
/// schemata).</summary>
/// <remarks>A changed method gets one body for each of its mutants. So core is compiled and optimized once
/// for all of them. A change outside a method, of a constant for example, cannot have a switch. The unchanged
/// body counts how often it comes to each mutant's statement.</remarks>
internal static class MutantSwitches
{
    public const string Type = "MutantSwitch";

    /// <summary>Holds the number of the mutant that is on, from 1.</summary>
    public const string Field = "On";

    /// <summary>Counts by the number of a mutant or branch.</summary>
    public const string Hits = "Hits";

    /// <summary>How many more rounds core's loops may take. A mutant can make a loop endless.</summary>
    public const string Fuel = "Fuel";

    private const string Check = $"{Type}.Check();";

    /// <param name="count">The highest number.</param>
    public static string Declaration(int count) => $$"""
        public static class {{Type}}
        {
            public static int {{Field}};
            public static long {{Fuel}} = long.MaxValue;
            public static readonly long[] {{Hits}} = new long[{{count + 1}}];
            public static bool Hit(int number) => ++{{Hits}}[number] > 0;
            public static void Check() { if (--{{Fuel}} < 0) throw new TimeoutException("it does not end"); }
            public static void Enter()
            {
                Check();
                System.Runtime.CompilerServices.RuntimeHelpers.EnsureSufficientExecutionStack();
            }
        }
        """;

    /// <summary>The code that counts a hit. Its value is true.</summary>
    public static string Hit(int number) => $"{Type}.Hit({number})";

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

        var changes = variants.GroupBy(variant => variant.Body).Select(body => Change(body.Key, [.. body]));
        return file.GetText().WithChanges(changes).ToString();
    }

    /// <summary>The file's text with a check of <see cref="Fuel"/> in each loop.</summary>
    public static string WithEndingLoops(SyntaxTree file) => Inserted(
        file.GetText().ToString(),
        0,
        file.GetRoot().DescendantNodes()
            .Where(node => node is WhileStatementSyntax or ForStatementSyntax or DoStatementSyntax)
            .SelectMany(loop => Before(loop.ChildNodes().OfType<StatementSyntax>().Single(), Check)));

    /// <summary>The insertions that run some code before a statement.</summary>
    public static (int At, string Text)[] Before(StatementSyntax statement, string code) =>
        statement.Parent is BlockSyntax or SwitchSectionSyntax
            ? [(statement.SpanStart, $"{code} ")]
            : [(statement.SpanStart, $"{{ {code} "), (statement.Span.End, " }")];

    /// <param name="start">Where the text begins in its file.</param>
    public static string Inserted(string text, int start, IEnumerable<(int At, string Text)> insertions) =>
        SourceText.From(text).WithChanges(insertions.GroupBy(one => one.At).Select(at =>
            new TextChange(new TextSpan(at.Key - start, 0), string.Concat(at.Select(one => one.Text)))))
            .ToString();

    /// <summary>The body of the method or accessor that has the node; null if there is none.</summary>
    public static SyntaxNode? BodyAround(SyntaxNode node)
    {
        var member = node.AncestorsAndSelf()
            .FirstOrDefault(one => one is MemberDeclarationSyntax or AccessorDeclarationSyntax);
        return member?.ChildNodes().OfType<ArrowExpressionClauseSyntax>().FirstOrDefault()?.Expression
            ?? (SyntaxNode?)member?.ChildNodes().OfType<BlockSyntax>().FirstOrDefault();
    }

    private static Variant? VariantOf(SyntaxTree file, Mutant mutant, int number)
    {
        var source = file.GetText().ToString();
        if (mutant.Apply(source, out _) is not { } changed) return null;
        var place =
            file.GetRoot().FindToken(mutant.At ?? source.AsSpan().CommonPrefixLength(changed)).Parent!;
        if (BodyAround(place) is not { } body) return null;
        var before = source[..body.GetFirstToken().GetPreviousToken().Span.End];
        var after = source[body.Span.End..];
        if (!changed.StartsWith(before, StringComparison.Ordinal)) return null;
        if (!changed.AsSpan(before.Length).EndsWith(after, StringComparison.Ordinal)) return null;
        var text = changed[before.Length..^after.Length];
        SyntaxNode parsed =
            body is BlockSyntax ? SyntaxFactory.ParseStatement(text) : SyntaxFactory.ParseExpression(text);
        var statement = place.AncestorsAndSelf().OfType<StatementSyntax>()
            .FirstOrDefault(one => one is not (BlockSyntax or LocalFunctionStatementSyntax));
        // The compiler names the mutant in its errors.
        return parsed.ContainsDiagnostics
            ? null
            : new Variant(body, statement, number, $"\n#line 1 \"{mutant.Name}\"\n{text}\n#line default\n");
    }

    private static TextChange Change(SyntaxNode body, IReadOnlyList<Variant> variants)
    {
        if (body is BlockSyntax) return new TextChange(body.Span, Branches(body, variants, "{0}"));
        var member = body.Parent!.Parent!;
        var block = Branches(body, variants, HasResult(member) ? "{{ return {0}; }}" : "{{ {0}; }}");
        return new TextChange(
            TextSpan.FromBounds(body.Parent.SpanStart, member.Span.End),
            member is BasePropertyDeclarationSyntax ? $"{{ get {block} }}" : block);
    }

    private static string Branches(SyntaxNode body, IReadOnlyList<Variant> variants, string form)
    {
        var counted = Inserted(body.ToString(), body.SpanStart, variants.SelectMany(variant =>
            variant.Statement is { } statement ? Before(statement, $"{Hit(variant.Number)};") : []));
        return "{ "
            + string.Concat(
                variants.Where(one => one.Statement is null).Select(one => $"{Hit(one.Number)}; "))
            + string.Concat(variants.Select(variant =>
                $"if ({Type}.{Field} == {variant.Number}) "
                + $"{{ {Type}.Enter(); {string.Format(null, form, variant.Text)} }} else "))
            + $"{string.Format(null, form, counted)} }}";
    }

    private static bool HasResult(SyntaxNode member) => member switch
    {
        MethodDeclarationSyntax method => method.ReturnType.ToString() != "void",
        AccessorDeclarationSyntax accessor => accessor.IsKind(SyntaxKind.GetAccessorDeclaration),
        _ => member is not ConstructorDeclarationSyntax,
    };

    /// <param name="Statement">The statement that it changes; null in a body without statements.</param>
    private sealed record Variant(SyntaxNode Body, StatementSyntax? Statement, int Number, string Text);
}
