using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Sim.Cluster.Versions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Compiles sources of the load generator with the options of its project.</summary>
internal static class GeneratorCompiler
{
    private const string AssemblyName = "Hyperscale.Det.LoadGenerator";

    private const string MoreUsings = """
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;

        """;

    /// <param name="sources">The text of each file, by path.</param>
    public static CSharpCompilation Prepare(IEnumerable<KeyValuePair<string, string>> sources)
    {
        var built = Assembly.Load(AssemblyName);
        var friends = built.GetCustomAttributes<InternalsVisibleToAttribute>().Select(friend =>
            $"[assembly: {typeof(InternalsVisibleToAttribute).FullName}(\"{friend.AssemblyName}\")]\n");
        var libraries = built.GetReferencedAssemblies()
            .Where(name => !name.Name!.StartsWith("System.", StringComparison.Ordinal))
            .Select(name => MetadataReference.CreateFromFile(Assembly.Load(name).Location));
        var likeCore = CoreCompiler.Prepare(sources);
        return likeCore.WithAssemblyName(AssemblyName).WithOptions(likeCore.Options.WithAllowUnsafe(true))
            .AddReferences(libraries)
            .AddSyntaxTrees(CoreCompiler.Parse("", MoreUsings + string.Concat(friends)));
    }

    /// <summary>The same sources, with another build of core.</summary>
    public static CSharpCompilation On(byte[] core, CSharpCompilation sources) => sources.ReplaceReference(
        sources.References.Single(
            one => Path.GetFileNameWithoutExtension(one.Display) == CoreCompiler.AssemblyName),
        MetadataReference.CreateFromImage(core));

    /// <summary>The assembly; null, with the errors, if the sources do not compile.</summary>
    public static byte[]? Emit(CSharpCompilation sources, out string fault) => CoreCompiler.ImageOf(
        sources.RemoveAllSyntaxTrees().AddSyntaxTrees(sources.SyntaxTrees.Select(WithPlainPatterns)),
        out fault);

    /// <summary>The source generator for regular expressions is part of the SDK, which the simulator does not
    /// need. An interpreted expression finds the same matches.</summary>
    private static SyntaxTree WithPlainPatterns(SyntaxTree file)
    {
        var changes =
            from method in file.GetRoot().DescendantNodes(node => node is not BlockSyntax)
                .OfType<MethodDeclarationSyntax>()
            from attribute in method.AttributeLists.SelectMany(list => list.Attributes)
            where $"{attribute.Name}" == "GeneratedRegex"
            let name = method.Identifier.Text
            select new TextChange(
                method.Span,
                $"static Regex _{name}; {string.Join(' ', method.Modifiers.SkipLast(1))} Regex {name}() => "
                + $"_{name} ??= new{attribute.ArgumentList};");
        return changes.ToList() is { Count: > 0 } some
            ? file.WithChangedText(file.GetText().WithChanges(some))
            : file;
    }
}
