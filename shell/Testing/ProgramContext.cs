using System.Reflection;
using System.Runtime.Loader;
using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Testing;

/// <summary>Loads the program with its own libraries. The service under test keeps its versions of the same
/// ones, such as OpenTelemetry or Protobuf.</summary>
internal sealed class ProgramContext(string path) : AssemblyLoadContext("hyperscale")
{
    private const string Folder = "hyperscale-program";
    private const string Door = "Hyperscale.Det.Shell.Cli.Library.LibraryProgram";

    private static readonly Assembly Own = typeof(ProgramContext).Assembly;
    private static readonly Lazy<IProgram> Loaded = new(LoadProgram);

    private readonly AssemblyDependencyResolver _resolver = new(path);

    public static IProgram Program => Loaded.Value;

    // Both sides must see the same types of this assembly, and the same ILogger.
    protected override Assembly? Load(AssemblyName assemblyName) =>
        new[] { Own, typeof(ILogger).Assembly }.FirstOrDefault(one => one.GetName().Name == assemblyName.Name)
        ?? (_resolver.ResolveAssemblyToPath(assemblyName) is { } found ? LoadFromAssemblyPath(found) : null);

    private static IProgram LoadProgram()
    {
        var home = Path.GetDirectoryName(Own.Location) ?? AppContext.BaseDirectory;
        // A project that references the program's own project has it beside this assembly.
        var path = new[] { Path.Combine(home, Folder), home }
            .Select(folder => Path.Combine(folder, "hyperscale.dll")).FirstOrDefault(File.Exists)
            ?? throw new HyperscaleException(
                $"{Path.Combine(home, Folder)} is missing; the build makes it, so copy it with the tests");
        var door = new ProgramContext(path).LoadFromAssemblyPath(path).GetType(Door, throwOnError: true)!;
        return (IProgram)Activator.CreateInstance(door, path)!;
    }
}
