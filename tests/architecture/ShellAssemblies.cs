using System.Reflection;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>The compiled projects below <c>shell</c>.</summary>
internal static class ShellAssemblies
{
    public static readonly IReadOnlyList<Assembly> Libraries =
    [
        Assembly.Load("Hyperscale.Det.LoadGenerator"),
        Assembly.Load("Hyperscale.Det.WorkloadPipe"),
        Assembly.Load("Hyperscale.Det.Platform"),
    ];

    public static readonly IReadOnlyList<Assembly> All =
        [typeof(Shell.Cli.CliProgram).Assembly, typeof(Testing.LoadTest).Assembly, .. Libraries];
}
