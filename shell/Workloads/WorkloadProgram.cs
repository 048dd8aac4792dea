using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>The program that workload processes run: this very one, under one of its hidden
/// commands.</summary>
public sealed record WorkloadProgram(string Path)
{
    public const string LoadHttp = "load-http";
    public const string Supervise = "supervise";

    private const string Name = "hyperscale";

    private static readonly string Ending = OperatingSystem.IsWindows() ? ".exe" : "";

    /// <summary>The running file, or the one beside this assembly when another program hosts it.</summary>
    public static readonly WorkloadProgram Own = Find(Environment.ProcessPath!);

    /// <summary>What the program needs before the hidden command.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    private static WorkloadProgram Find(string running)
    {
        // Compiled to one native file, it is this program under any name.
        if (!RuntimeFeature.IsDynamicCodeSupported || Is(running, Name))
            return new WorkloadProgram(running);
        var beside = System.IO.Path.Combine(AppContext.BaseDirectory, Name);
        if (File.Exists(beside + Ending)) return new WorkloadProgram(beside + Ending);
        // The package of a tool has only the assembly, and 'dotnet' runs it.
        return Is(running, "dotnet")
            ? new WorkloadProgram(running) { Arguments = [$"{beside}.dll"] }
            : new WorkloadProgram(running);
    }

    private static bool Is(string path, string name) =>
        System.IO.Path.GetFileName(path).Equals(name + Ending, StringComparison.OrdinalIgnoreCase);
}
