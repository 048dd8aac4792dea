using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Draws generated mutants, equally many from each folder.</summary>
internal static class MutantSample
{
    /// <summary>Null if no generated mutant has the name.</summary>
    public static Mutant? Named(string name) => MutantShelf.Sources
        .Where(file => Path.GetFileNameWithoutExtension(file.Key) == name.Split('-')[0])
        .SelectMany(file => MutantSites.In(CoreCompiler.Parse(file.Key, file.Value)))
        .FirstOrDefault(mutant => mutant.Name == name);

    /// <summary>Fewer than <paramref name="count"/> only if the folders have no more.</summary>
    public static IReadOnlyList<Mutant> Draw(int count, ulong seed, IReadOnlyCollection<string> folders)
    {
        var harmless = MutantShelf.Harmless.ToHashSet();
        var queues = MutantCompiler.Files.Where(file => SourceFolders.Have(folders, file.FilePath))
            .SelectMany(MutantSites.In).Where(mutant => !harmless.Contains(mutant.Name))
            .OrderBy(mutant => Rng.Draw(seed, "mutant", mutant.Name))
            .GroupBy(mutant => SourceFolders.Of(mutant.File))
            .OrderBy(folder => folder.Key, StringComparer.Ordinal)
            .Select(folder => new Queue<Mutant>(folder));
        var turns = new Queue<Queue<Mutant>>(queues);
        var sample = new List<Mutant>();
        while (sample.Count < count && turns.TryDequeue(out var folder))
        {
            while (folder.TryDequeue(out var mutant))
            {
                if (!MutantCompiler.Compiles(mutant)) continue;
                sample.Add(mutant);
                turns.Enqueue(folder);
                break;
            }
        }

        return sample;
    }
}
