using Hyperscale.Det.Sim.Versions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Compiles core with a mutant.</summary>
public static class MutantCompiler
{
    private static readonly Lazy<CSharpCompilation> Unchanged =
        new(() => CoreCompiler.Prepare(MutantShelf.Sources));

    private static readonly Lazy<Compilation> Whole =
        new(() => CoreCompiler.WithGenerated(Unchanged.Value, out _));

    /// <summary>Core's files as they are written.</summary>
    internal static IEnumerable<SyntaxTree> Files => Unchanged.Value.SyntaxTrees
        .Where(file => file.FilePath.StartsWith("core/", StringComparison.Ordinal));

    /// <summary>Whether a generated mutant compiles. Only its file is checked, which is quick.</summary>
    internal static bool Compiles(Mutant mutant)
    {
        var original = Files.First(file => file.FilePath == mutant.File);
        var body = MutantSwitches.BodyAround(original.GetRoot().FindToken(mutant.At!.Value).Parent!)!;
        var mutated = original.WithChangedText(original.GetText()
            .Replace(mutant.At.Value, mutant.Find.Length, mutant.Replace));
        var member = body.Ancestors().OfType<MemberDeclarationSyntax>().First().Span;
        var span = new TextSpan(member.Start, member.Length + mutant.Replace.Length - mutant.Find.Length);
        return Whole.Value.ReplaceSyntaxTree(original, mutated).GetSemanticModel(mutated)
            .GetDiagnostics(span).All(one => one.Severity != DiagnosticSeverity.Error);
    }

    /// <summary>Compiles core with other texts, which may use the switches.</summary>
    /// <param name="count">Tells the highest number of a switch, after all texts are written.</param>
    internal static byte[]? Rewritten(Func<SyntaxTree, string> textOf, Func<int> count, out string fault)
    {
        var core = Unchanged.Value;
        foreach (var file in Files)
        {
            var text = textOf(file);
            if (text == file.ToString()) continue;
            core = core.ReplaceSyntaxTree(file, CoreCompiler.Parse(file.FilePath, text));
        }

        var switches = CoreCompiler.Parse("", MutantSwitches.Declaration(count()));
        return CoreCompiler.Emit(core.AddSyntaxTrees(switches), out fault);
    }

    /// <summary>The assembly. Null, with a fault, if the change cannot be made or does not compile.</summary>
    public static byte[]? Compile(Mutant mutant, out string fault)
    {
        var trees = Unchanged.Value.SyntaxTrees;
        if (trees.FirstOrDefault(tree => tree.FilePath == mutant.File) is not { } original)
        {
            fault = $"mutant {mutant.Name}: there is no file {mutant.File}";
            return null;
        }

        if (mutant.Apply(original.ToString(), out fault) is not { } changed) return null;
        var mutated = CoreCompiler.Parse(mutant.File, changed);
        var image = CoreCompiler.Emit(Unchanged.Value.ReplaceSyntaxTree(original, mutated), out var error);
        if (image is null) fault = $"mutant {mutant.Name} does not compile: {error}";
        return image;
    }

    /// <summary>Compiles core with a switch for each mutant that can have one. A mutant that does not
    /// compile gets none.</summary>
    /// <param name="switched">Gets the names of these mutants, in the order of their numbers.</param>
    /// <param name="fault">The errors of the mutants that do not compile.</param>
    public static byte[] Compile(IReadOnlyList<Mutant> mutants, List<string> switched, out string fault)
    {
        if (WithSwitches(mutants, switched, out fault) is { } core) return core;
        if (mutants.Count == 0) throw new InvalidDataException($"core does not compile: {fault}");
        // An error begins with its mutant. Some, such as a missing return, name only the file.
        var blamed = fault.Split('\n').Select(error => error.Split('(')[0]).ToHashSet(StringComparer.Ordinal);
        var rest = mutants.Where(one => !blamed.Contains(one.Name) && !blamed.Contains(one.File)).ToList();
        switched.Clear();
        return Compile(rest.Count < mutants.Count ? rest : [], switched, out _);
    }

    private static byte[]? WithSwitches(IEnumerable<Mutant> mutants, List<string> switched, out string fault)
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
