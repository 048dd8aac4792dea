using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using Hyperscale.Det.Foundations.Durability;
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
        using var image = new MemoryStream(
            CoreCompiler.Emit(CoreCompiler.Prepare(GitSources.At(commit)), out var fault)
            ?? throw new InvalidDataException($"core of commit {commit} does not compile: {fault}"));
        _core = new AssemblyLoadContext($"core {commit}").LoadFromStream(image);
    }

    /// <summary>Whether this build and the running one open each other's data.</summary>
    public bool SharesData => DataFormat == IdentityFile.DataFormat;

    /// <summary>Whether its gates move ended jobs to files, which data format 6 brought.</summary>
    public bool HasArchive => DataFormat >= 6;

    /// <summary>Whether a default budget grows with the worker and the load, as it does since format 20.
    /// </summary>
    public bool ScalesBudgets => DataFormat >= 20;

    private long DataFormat => Convert.ToInt64(
        _core.Like(typeof(IdentityFile)).GetField(nameof(IdentityFile.DataFormat))!.GetRawConstantValue(),
        null);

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
