using Hyperscale.Det.Shell.Load.Generator;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>The hidden commands that this program runs its own workload processes with.</summary>
public static class WorkloadCommands
{
    /// <summary>Runs a hidden command; null when the arguments are none.</summary>
    /// <remarks>To be asked before anything else is set up: a workload's start waits for it.</remarks>
    public static async Task<int?> TryRunAsync(IReadOnlyList<string> arguments)
    {
        if (arguments is not [(WorkloadProgram.LoadHttp or WorkloadProgram.Supervise) and var mode])
            return null;
        return mode == WorkloadProgram.LoadHttp ? await HttpLoadCommand.RunAsync() : CommandSupervisor.Run();
    }
}
