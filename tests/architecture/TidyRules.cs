using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>What a source file must look like, beyond what the formatter sees.</summary>
internal static partial class TidyRules
{
    private const int LineColumnsMax = 110;
    private const int MethodLinesMax = 50;
    private const int TypeLinesMax = 400;

    /// <summary>The rules a C# file breaks, each with path and line.</summary>
    public static IReadOnlyList<string> Check(string path, string text)
    {
        var root = CSharpSyntaxTree.ParseText(text).GetCompilationUnitRoot();
        var declared = root.DescendantNodes().ToList();
        return
        [
            .. Lines(path, text),
            .. OpenEnds(path, text),
            .. declared.Where(IsMethod).Where(method => LinesOf(method) > MethodLinesMax)
                .Select(method => $"{path}:{LineOf(method)}: {LinesOf(method)} lines in one method"),
            .. declared.OfType<NamespaceDeclarationSyntax>()
                .Select(block => $"{path}:{LineOf(block)}: namespace with a block"),
            .. declared.OfType<BaseTypeDeclarationSyntax>().SelectMany(type => Names(path, type)),
        ];
    }

    /// <summary>Types that are too large, and ceilings that are no longer needed. The size of a type is the
    /// sum of its partial declarations, with the types inside them.</summary>
    /// <param name="ceilings">The lines that larger types may have, by full name.</param>
    public static IEnumerable<string> TypeSizes(
        IEnumerable<string> texts, IReadOnlyDictionary<string, int> ceilings)
    {
        var sizes = texts
            .SelectMany(text => CSharpSyntaxTree.ParseText(text).GetRoot()
                .DescendantNodes(node => node is not BaseTypeDeclarationSyntax))
            .OfType<BaseTypeDeclarationSyntax>()
            .AggregateBy(FullNameOf, 0, (sum, part) => sum + LinesOf(part))
            .ToDictionary();
        foreach (var (name, lines) in sizes)
        {
            var most = ceilings.GetValueOrDefault(name, TypeLinesMax);
            if (lines > most) yield return $"{name} has {lines} lines; at most {most} are allowed. Split it";
        }

        foreach (var name in ceilings.Keys.Where(name => sizes.GetValueOrDefault(name) <= TypeLinesMax))
            yield return $"{name} no longer needs a ceiling. Remove its entry";
    }

    /// <summary>Marks of unfinished work, in any kind of file.</summary>
    public static IEnumerable<string> OpenEnds(string path, string text) =>
        OpenEnd().Matches(text).Select(match => $"{path}: {match.Value}");

    /// <summary>The machines a file declares; a folder with more than one explains itself in a
    /// README.</summary>
    public static int MachinesIn(string text) =>
        CSharpSyntaxTree.ParseText(text).GetCompilationUnitRoot().DescendantNodes()
            .OfType<ClassDeclarationSyntax>()
            .Count(type => type.BaseList?.Types.Any(t => Machine().IsMatch(t.Type.ToString())) == true);

    private static IEnumerable<string> Lines(string path, string text)
    {
        var lines = text.TrimEnd('\n').Split('\n');
        for (var i = 0; i < lines.Length; i++)
            if (lines[i].Length > LineColumnsMax) yield return $"{path}:{i + 1}: {lines[i].Length} columns";
    }

    private static IEnumerable<string> Names(string path, BaseTypeDeclarationSyntax type)
    {
        var name = type.Identifier.Text;
        if (VagueName().IsMatch(name)) yield return $"{path}:{LineOf(type)}: {name} says nothing";
        var spaces = (type.Parent as BaseNamespaceDeclarationSyntax)?.Name.ToString().Split('.');
        if (spaces?.Contains(name) == true)
            yield return $"{path}:{LineOf(type)}: {name} is also a namespace";
    }

    private static string FullNameOf(BaseTypeDeclarationSyntax type) =>
        (type.Parent is BaseNamespaceDeclarationSyntax space ? $"{space.Name}." : "")
        + type.Identifier.Text
        + (type is TypeDeclarationSyntax { Arity: > 0 } generic ? $"`{generic.Arity}" : "");

    private static bool IsMethod(SyntaxNode node) =>
        node is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax or LocalFunctionStatementSyntax
            or PropertyDeclarationSyntax { ExpressionBody: not null };

    // No limit may be a reason to leave out a comment, a blank line or an assertion.
    private static int LinesOf(SyntaxNode node)
    {
        return node.DescendantTokens(part => !IsAssertion(part))
            .Select(token => node.SyntaxTree.GetLineSpan(token.Span).StartLinePosition.Line)
            .Distinct().Count();

        static bool IsAssertion(SyntaxNode part) =>
            part is ExpressionStatementSyntax && part.GetFirstToken().Text == "Invariant";
    }

    private static int LineOf(SyntaxNode node) =>
        node.SyntaxTree.GetLineSpan(node.Span).StartLinePosition.Line + 1;

    // Written with a class of one letter so that this file does not break its own rule.
    [GeneratedRegex(@"\b(TOD[O]|FIXM[E]|HAC[K]|XX[X])\b")]
    private static partial Regex OpenEnd();

    [GeneratedRegex("Helper|Util|Common|Coordinator")]
    private static partial Regex VagueName();

    [GeneratedRegex(@"^(IMachine<|INode$)")]
    private static partial Regex Machine();
}
