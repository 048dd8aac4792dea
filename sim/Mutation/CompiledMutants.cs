using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Kernel.Generators;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Keeps compiled mutants, because compiling core takes up to a minute.</summary>
/// <remarks>They lie beside the program. In a shared folder, another user could plant code.</remarks>
/// <param name="folder">Holds the mutants of one build at a time.</param>
internal sealed class CompiledMutants(string folder)
{
    public static readonly CompiledMutants OfProgram = new(Path.Combine(AppContext.BaseDirectory, "mutants"));

    // The simulator has the sources and the mutants in it, so its id changes with them.
    private static readonly string Build = Hash(
        $"{typeof(MutantShelf).Module.ModuleVersionId} {typeof(CoreGenerator).Module.ModuleVersionId}");

    /// <summary>Null if this build has not compiled it.</summary>
    public byte[]? Find(string mutant) =>
        File.Exists(PathOf(mutant)) ? File.ReadAllBytes(PathOf(mutant)) : null;

    /// <returns>Why it cannot be kept; null if it is.</returns>
    public string? Keep(string mutant, byte[] image)
    {
        try
        {
            foreach (var file in Directory.CreateDirectory(folder).GetFiles())
                if (!file.Name.StartsWith(Build, StringComparison.Ordinal)) file.Delete();
            // Another process must not load half of it.
            var draft = Path.Combine(folder, $"{Build}-{Environment.ProcessId}.tmp");
            File.WriteAllBytes(draft, image);
            File.Move(draft, PathOf(mutant), overwrite: true);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    private static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);

    private string PathOf(string mutant) => Path.Combine(folder, $"{Build}-{Hash(mutant)}.dll");
}
