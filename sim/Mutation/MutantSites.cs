using Hyperscale.Det.Kernel;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Makes every small change of a file that a slip could make. Some of them do not compile.</summary>
internal static class MutantSites
{
    private static readonly Dictionary<string, string> Opposites = new[]
    {
        ("<", "<="), (">", ">="), ("==", "!="), ("&&", "||"), ("+", "-"), ("*", "/"), ("+=", "-="),
        ("true", "false"), ("Min", "Max"), ("Sooner", "Later"), ("Shorter", "Longer"), ("Any", "All"),
    }.SelectMany(pair => new[] { pair, (pair.Item2, pair.Item1) }).ToDictionary();

    public static IEnumerable<Mutant> In(SyntaxTree file)
    {
        var seen = new Dictionary<string, int>();
        foreach (var node in file.GetRoot().DescendantNodes(node => !IsLeftOut(node)))
        {
            if (IsLeftOut(node) || MutantSwitches.BodyAround(node)?.Span.Contains(node.Span) != true)
                continue;
            foreach (var (part, replace) in ChangesOf(node))
            {
                // The name stays the same while other code changes, and so do samples.
                var same = $"{node.FirstAncestorOrSelf<StatementSyntax>() ?? node} {part} {replace}";
                seen[same] = seen.GetValueOrDefault(same) + 1;
                var hash = Rng.HashText($"{same} {seen[same]}") >> 36;
                var line = file.GetLineSpan(part.Span).StartLinePosition.Line + 1;
                yield return new Mutant(
                    $"{Path.GetFileNameWithoutExtension(file.FilePath)}-{hash:x7}", file.FilePath,
                    part.ToString(), replace, [], $"{file.FilePath}:{line}: {Describe(node, part, replace)}")
                {
                    At = part.SpanStart,
                };
            }
        }
    }

    /// <summary>Whether the code only checks or describes the state. It decides nothing.</summary>
    public static bool IsLeftOut(SyntaxNode node) => node switch
    {
        MethodDeclarationSyntax { Identifier.Text: var name } method => name == nameof(ToString)
            || (name.StartsWith("Check", StringComparison.Ordinal) && $"{method.ReturnType}" == "void")
            || method.ParameterList.Parameters.Any(one => $"{one.Type}" == nameof(Fingerprint)),
        ExpressionStatementSyntax { Expression: InvocationExpressionSyntax call } =>
            $"{call.Expression}" == $"{nameof(Invariant)}.{nameof(Invariant.Holds)}",
        _ => node is InterpolatedStringExpressionSyntax or ThrowStatementSyntax or ThrowExpressionSyntax,
    };

    private static IEnumerable<(SyntaxNodeOrToken Part, string Replace)> ChangesOf(SyntaxNode node)
    {
        if (TokenOf(node) is { } token && Opposites.TryGetValue(token.Text, out var opposite))
            yield return (token, opposite);
        switch (node)
        {
            case BinaryExpressionSyntax { OperatorToken.Text: "&&" or "||" } both:
                yield return (both, $"{both.Left}");
                yield return (both, $"{both.Right}");
                break;
            case PrefixUnaryExpressionSyntax { OperatorToken.Text: "!" } not:
                yield return (not, $"{not.Operand}");
                break;
            case BinaryExpressionSyntax { Right: LiteralExpressionSyntax { Token.Value: int bound } number }:
                yield return (number, $"{bound + 1L}");
                break;
            case ExpressionStatementSyntax:
            case IfStatementSyntax { Else: null, Statement: not ExpressionStatementSyntax }:
                yield return (node, "{ }");
                break;
            case IfStatementSyntax { Else: null } guarded:
                yield return (guarded.Condition, "true");
                break;
            case ArgumentListSyntax { Arguments: [.., var first, var second] all } list
                when $"{first}" != $"{second}" && !IsSymmetric(list):
                yield return (list, $"({string.Join(", ", [.. all.SkipLast(2), second, first])})");
                break;
            default:
                break;
        }
    }

    private static SyntaxToken? TokenOf(SyntaxNode node) => node switch
    {
        BinaryExpressionSyntax binary => binary.OperatorToken,
        AssignmentExpressionSyntax assignment => assignment.OperatorToken,
        MemberAccessExpressionSyntax { Parent: InvocationExpressionSyntax } call => call.Name.Identifier,
        LiteralExpressionSyntax { Token.Value: bool } literal => literal.Token,
        _ => null,
    };

    private static bool IsSymmetric(ArgumentListSyntax list) =>
        list.Arguments[^1].NameColon is not null
        || (list.Parent is InvocationExpressionSyntax call && TokenOf(call.Expression) is { } name
            && Opposites.ContainsKey(name.Text));

    private static string Describe(SyntaxNode node, SyntaxNodeOrToken part, string replace)
    {
        if (replace == "{ }") return $"without {OneLine($"{node}")}";
        var shown = node is LiteralExpressionSyntax or MemberAccessExpressionSyntax ? node.Parent : node;
        return part.Span == shown!.Span
            ? $"{OneLine(replace)} for {OneLine($"{part}")}"
            : $"{OneLine(replace)} for {OneLine($"{part}")} in {OneLine($"{shown}")}";
    }

    private static string OneLine(string code) =>
        ClippedText.Of(string.Join(' ', code.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)), 100);
}
