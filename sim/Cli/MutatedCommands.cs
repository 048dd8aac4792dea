using Hyperscale.Det.Sim.Mutation;

namespace Hyperscale.Det.Sim.Cli;

public static class MutatedCommands
{
    /// <summary>Runs a command line in a simulator with a mutant, and returns the exit code.</summary>
    public static int Invoke(this MutatedSimulator simulator, string[] args, string mutant) =>
        (int)simulator.Call(typeof(SimCommands), nameof(SimCommands.Invoke), args, mutant)!;
}
