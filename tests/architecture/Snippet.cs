using System.Collections.Immutable;
using Hyperscale.Det.Kernel.Generators;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>Compiles a few lines of C# in memory: what the rules must refuse.</summary>
internal static class Snippet
{
    private const string GlobalUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    // The compiler keeps what it has read of each reference.
    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path).StartsWith("System.", StringComparison.Ordinal))
            .Append(typeof(Kernel.Instant).Assembly.Location)
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    /// <summary>The assembly's bytes; compile errors fail the test, for then it would test nothing.</summary>
    public static byte[] Compile(string source)
    {
        var compilation = Generate(source, out var refused);
        Assert.Empty(refused);
        using var image = new MemoryStream();
        var result = compilation.Emit(image);
        Assert.True(result.Success, string.Join(Environment.NewLine, result.Diagnostics));
        return image.ToArray();
    }

    /// <summary>The source with what core's generator writes for it.</summary>
    public static Compilation Generate(string source, out ImmutableArray<Diagnostic> refused)
    {
        var compilation = CSharpCompilation.Create(
            "Snippet",
            [CSharpSyntaxTree.ParseText(GlobalUsings), CSharpSyntaxTree.ParseText(source)],
            References,
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release));
        CSharpGeneratorDriver.Create(new CoreGenerator())
            .RunGeneratorsAndUpdateCompilation(compilation, out var whole, out refused);
        return whole;
    }
}
