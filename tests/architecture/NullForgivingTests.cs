using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>A value that is missing behind a <c>!</c> stops the node, and often its replicas too.</summary>
public sealed class NullForgivingTests
{
    [Theory]
    [InlineData("core/Nodes/")]
    [InlineData("core/Decisions/")]
    public void No_file_uses_the_null_forgiving_operator(string folder)
    {
        var files = SourceTree.Core.Files
            .Where(file => file.Path.StartsWith(folder, StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(files);
        Rule.IsKept(
            from file in files
            from line in FindLines(file.Text)
            select $"{file.Path}:{line}: remove the '!'. Use a non-null type, or handle the absence");
    }

    [Theory]
    [InlineData("var a = Find(key)!.Name;", 1)]
    [InlineData("string a = null!;", 1)]
    [InlineData("var a = $\"{b!.Name}\";", 1)]
    [InlineData("var a = !b && c != \"stop!\"; // Stop!", 0)]
    public void Only_the_operator_counts(string code, int count) =>
        Assert.Equal(count, FindLines(code).Count());

    private static IEnumerable<int> FindLines(string text) =>
        from node in CSharpSyntaxTree.ParseText(text).GetRoot().DescendantNodes()
        where node.IsKind(SyntaxKind.SuppressNullableWarningExpression)
        select node.GetLocation().GetLineSpan().EndLinePosition.Line + 1;
}
