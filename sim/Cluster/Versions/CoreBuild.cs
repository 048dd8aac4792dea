using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>A build of core that is loaded beside the running one. Its types have the same names, but are
/// different types.</summary>
public sealed class CoreBuild
{
    private static readonly ConcurrentDictionary<string, Lazy<CoreBuild>> Loaded =
        new(StringComparer.Ordinal);

    private readonly Assembly _core;

    private CoreBuild(string commit)
    {
        var files = GitSources.At(commit)
            .ToLookup(file => file.Key.Contains("/Generators/", StringComparison.Ordinal));
        var generator = CoreCompiler.LoadGenerator(files[true]);
        using var image = new MemoryStream(
            CoreCompiler.Emit(CoreCompiler.Prepare(files[false]), out var fault, generator)
            ?? throw new InvalidDataException($"core of commit {commit} does not compile: {fault}"));
        _core = new AssemblyLoadContext($"core {commit}").LoadFromStream(image);
    }

    /// <summary>Compiles core as it was at a commit, once for the process.</summary>
    /// <exception cref="MissingBuildException">The checkout does not have the commit.</exception>
    public static CoreBuild Named(string commit) =>
        Loaded.GetOrAdd(commit, _ => new Lazy<CoreBuild>(() => new CoreBuild(commit))).Value;

    /// <summary>A node of this build.</summary>
    /// <param name="running">The type of the same node in the running build.</param>
    /// <param name="arguments">The arguments of its constructor, as values of the running build.</param>
    public INode CreateNode(Type running, params object[] arguments) =>
        new OtherNode(_core, running, arguments);
}

/// <summary>A plan needs a build that cannot be made here.</summary>
public sealed class MissingBuildException(string commit, string reason) : Exception(
    $"cannot build core of commit {commit} ({reason}); "
    + "run this in a checkout with the whole history: git fetch --unshallow");
