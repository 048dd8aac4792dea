using System.Reflection;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>The compiled projects below <c>shell</c>.</summary>
internal static class ShellAssemblies
{
    /// <summary>The command line and the libraries that run a node.</summary>
    public static readonly IReadOnlyList<Assembly> Program =
    [
        Assembly.Load("hyperscale"),
        Assembly.Load("Hyperscale.Det.Node"),
        Assembly.Load("Hyperscale.Det.Workloads"),
        Assembly.Load("Hyperscale.Det.Io"),
    ];

    /// <summary>The libraries that a load process needs.</summary>
    public static readonly IReadOnlyList<Assembly> LoadLibraries =
    [
        Assembly.Load("Hyperscale.Det.LoadGenerator"),
        Assembly.Load("Hyperscale.Det.WorkloadPipe"),
        Assembly.Load("Hyperscale.Det.Platform"),
    ];

    public static readonly IReadOnlyList<Assembly> All =
        [.. Program, typeof(Testing.LoadTest).Assembly, .. LoadLibraries];

    public static bool IsInProgram(string name) => Program.Any(assembly => assembly.GetName().Name == name);
}
