using Hyperscale.Det.Sim.Versions;
using Microsoft.CodeAnalysis.CSharp;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Compiles core with a mutant.</summary>
public static class MutantCompiler
{
    private static readonly Lazy<CSharpCompilation> Unchanged =
        new(() => CoreCompiler.Prepare(MutantShelf.Sources));

    private static readonly Lazy<byte[]> UnchangedImage = new(() =>
        CoreCompiler.Emit(Unchanged.Value, out var fault) ?? throw new InvalidOperationException(fault));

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

    /// <summary>Compiles core without changes.</summary>
    public static byte[] Compile() => UnchangedImage.Value;
}
