using System.Collections.Immutable;
using System.Reflection;
using Hyperscale.Det.Kernel.Generators;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>Compiles sources of core with the options of its project.</summary>
internal static class CoreCompiler
{
    public const string AssemblyName = "Hyperscale.Det.Core";

    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        """;

    private static readonly CSharpParseOptions Parsing = new(LanguageVersion.CSharp14);

    public static SyntaxTree Parse(string path, string text) =>
        CSharpSyntaxTree.ParseText(text, Parsing, path);

    /// <param name="sources">The text of each file, by path.</param>
    public static CSharpCompilation Prepare(IEnumerable<KeyValuePair<string, string>> sources) =>
        CSharpCompilation.Create(
            AssemblyName,
            sources.Select(source => Parse(source.Key, source.Value)).Prepend(Parse("", ImplicitUsings)),
            References(),
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary,
                optimizationLevel: OptimizationLevel.Release,
                checkOverflow: true,
                nullableContextOptions: NullableContextOptions.Annotations,
                deterministic: true));

    /// <summary>Compiles the generator of another build, whose declarations today's may not know.</summary>
    public static IIncrementalGenerator LoadGenerator(IEnumerable<KeyValuePair<string, string>> sources)
    {
        var roslyn = new[] { typeof(Compilation), typeof(CSharpCompilation) }
            .Select(type => MetadataReference.CreateFromFile(type.Assembly.Location));
        var compilation = Prepare(sources).WithAssemblyName("OtherGenerators").AddReferences(roslyn);
        var image = ImageOf(compilation, out var fault)
            ?? throw new InvalidDataException($"the generator does not compile: {fault}");
        var generator = Assembly.Load(image).GetType(typeof(CoreGenerator).FullName!, throwOnError: true)!;
        return (IIncrementalGenerator)Activator.CreateInstance(generator)!;
    }

    /// <summary>The sources with what core's generator writes for them.</summary>
    /// <param name="generator">Null for today's.</param>
    public static Compilation WithGenerated(
        CSharpCompilation sources, out ImmutableArray<Diagnostic> faults,
        IIncrementalGenerator? generator = null)
    {
        generator ??= new CoreGenerator();
        CSharpGeneratorDriver.Create([generator.AsSourceGenerator()], parseOptions: Parsing)
            .RunGeneratorsAndUpdateCompilation(sources, out var whole, out faults);
        return whole;
    }

    /// <summary>The assembly; null, with the errors, if the sources do not compile.</summary>
    /// <remarks>The generator runs each time, because a mutant may change a declaration that it
    /// reads.</remarks>
    public static byte[]? Emit(
        CSharpCompilation sources, out string fault, IIncrementalGenerator? generator = null)
    {
        var compilation = WithGenerated(sources, out var refused, generator);
        fault = string.Join('\n', refused);
        return refused.IsEmpty ? ImageOf(compilation, out fault) : null;
    }

    /// <summary>The assembly of sources that need no generator; null, with the errors, if there is
    /// none.</summary>
    public static byte[]? ImageOf(Compilation compilation, out string fault)
    {
        using var image = new MemoryStream();
        var result = compilation.Emit(image);
        fault = string.Join('\n', result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error));
        return result.Success ? image.ToArray() : null;
    }

    private static IEnumerable<MetadataReference> References() =>
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
        .Split(Path.PathSeparator)
        .Where(path => Path.GetFileName(path).StartsWith("System.", StringComparison.Ordinal))
        .Select(path => MetadataReference.CreateFromFile(path));
}
