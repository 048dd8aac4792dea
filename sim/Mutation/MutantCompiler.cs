using Hyperscale.Det.Sim.Cluster.Versions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Compiles core and the load generator with mutants.</summary>
public static class MutantCompiler
{
    private static readonly Lazy<CSharpCompilation> Core =
        new(() => CoreCompiler.Prepare(MutantShelf.Sources.Where(file => IsInCore(file.Key))));

    private static readonly Lazy<CSharpCompilation> Generator =
        new(() => GeneratorCompiler.Prepare(MutantShelf.Sources.Where(file => !IsInCore(file.Key))));

    private static readonly Lazy<Compilation> WholeCore =
        new(() => CoreCompiler.WithGenerated(Core.Value, out _));

    /// <summary>The files of both, as they are written.</summary>
    internal static IEnumerable<SyntaxTree> Files => FilesOf(Core.Value).Concat(FilesOf(Generator.Value));

    /// <summary>Whether a generated mutant compiles. Only its file is checked, which is quick.</summary>
    internal static bool Compiles(Mutant mutant)
    {
        var original = Files.First(file => file.FilePath == mutant.File);
        var body = MutantSwitches.BodyAround(original.GetRoot().FindToken(mutant.At!.Value).Parent!)!;
        var mutated = original.WithChangedText(original.GetText()
            .Replace(mutant.At.Value, mutant.Find.Length, mutant.Replace));
        var member = body.Ancestors().OfType<MemberDeclarationSyntax>().First().Span;
        var span = new TextSpan(member.Start, member.Length + mutant.Replace.Length - mutant.Find.Length);
        var whole = IsInCore(mutant.File) ? WholeCore.Value : Generator.Value;
        return whole.ReplaceSyntaxTree(original, mutated).GetSemanticModel(mutated)
            .GetDiagnostics(span).All(one => one.Severity != DiagnosticSeverity.Error);
    }

    /// <summary>Compiles both with other texts, which may use the switches.</summary>
    /// <param name="count">Tells the highest number of a switch, after all texts are written.</param>
    internal static byte[][]? Rewritten(Func<SyntaxTree, string> textOf, Func<int> count, out string fault)
    {
        var (core, generator) = (Rewritten(Core.Value, textOf), Rewritten(Generator.Value, textOf));
        var switches = CoreCompiler.Parse("", MutantSwitches.Declaration(count()));
        return CoreCompiler.Emit(core.AddSyntaxTrees(switches), out fault) is { } first
            && GeneratorCompiler.Emit(GeneratorCompiler.On(first, generator), out fault) is { } second
            ? [first, second]
            : null;
    }

    /// <summary>The assembly that the mutant changes. Null, with a fault, if the change cannot be made or
    /// does not compile.</summary>
    public static byte[]? Compile(Mutant mutant, out string fault)
    {
        var sources = IsInCore(mutant.File) ? Core.Value : Generator.Value;
        if (sources.SyntaxTrees.FirstOrDefault(tree => tree.FilePath == mutant.File) is not { } original)
        {
            fault = $"mutant {mutant.Name}: there is no file {mutant.File}";
            return null;
        }

        if (mutant.Apply(original.ToString(), out fault) is not { } changed) return null;
        var mutated = sources.ReplaceSyntaxTree(original, CoreCompiler.Parse(mutant.File, changed));
        var image = IsInCore(mutant.File)
            ? CoreCompiler.Emit(mutated, out fault)
            : GeneratorCompiler.Emit(mutated, out fault);
        if (image is null) fault = $"mutant {mutant.Name} does not compile: {fault}";
        return image;
    }

    /// <summary>Compiles both with a switch for each mutant that can have one. A mutant that does not
    /// compile gets none.</summary>
    /// <param name="switched">Gets the names of these mutants, in the order of their numbers.</param>
    /// <param name="fault">The errors of the mutants that do not compile.</param>
    public static byte[][] Compile(IReadOnlyList<Mutant> mutants, List<string> switched, out string fault)
    {
        if (WithSwitches(mutants, switched, out fault) is { } images) return images;
        if (mutants.Count == 0) throw new InvalidDataException($"the sources do not compile: {fault}");
        // An error begins with its mutant. Some, such as a missing return, name only the file.
        var blamed = fault.Split('\n').Select(error => error.Split('(')[0]).ToHashSet(StringComparer.Ordinal);
        var rest = mutants.Where(one => !blamed.Contains(one.Name) && !blamed.Contains(one.File)).ToList();
        switched.Clear();
        return Compile(rest.Count < mutants.Count ? rest : [], switched, out _);
    }

    private static bool IsInCore(string file) => file.StartsWith("core/", StringComparison.Ordinal);

    private static IEnumerable<SyntaxTree> FilesOf(CSharpCompilation sources) =>
        sources.SyntaxTrees.Where(file => file.FilePath.Length > 0);

    private static CSharpCompilation Rewritten(CSharpCompilation sources, Func<SyntaxTree, string> textOf)
    {
        foreach (var file in FilesOf(sources))
        {
            var text = textOf(file);
            if (text == file.ToString()) continue;
            sources = sources.ReplaceSyntaxTree(file, CoreCompiler.Parse(file.FilePath, text));
        }

        return sources;
    }

    private static byte[][]? WithSwitches(
        IEnumerable<Mutant> mutants, List<string> switched, out string fault)
    {
        var byFile = mutants.ToLookup(mutant => mutant.File);
        return Rewritten(
            file => MutantSwitches.WithEndingLoops(byFile.Contains(file.FilePath)
                ? CoreCompiler.Parse("", MutantSwitches.Write(file, byFile[file.FilePath], switched))
                : file),
            () => switched.Count,
            out fault);
    }
}
