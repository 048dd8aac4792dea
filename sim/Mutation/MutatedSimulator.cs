using System.Reflection;
using System.Runtime.Loader;
using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Versions;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>A second copy of the simulator with a mutated core. It does not affect the first one.</summary>
public sealed class MutatedSimulator
{
    private readonly Assembly _simulator;

    private MutatedSimulator(Assembly simulator) => _simulator = simulator;

    /// <summary>Null, with a fault, if the change cannot be made or does not compile.</summary>
    public static MutatedSimulator? Load(Mutant mutant, out string fault)
    {
        if (MutantCompiler.Compile(mutant, out fault) is not { } core) return null;
        var context = new MutatedContext(mutant.Name, core);
        return new MutatedSimulator(context.LoadFromAssemblyPath(typeof(MutatedSimulator).Assembly.Location));
    }

    /// <summary>Runs a command line with the mutated core.</summary>
    public int Invoke(string[] args, string mutant) =>
        (int)Call(typeof(SimCommands), nameof(SimCommands.Invoke), args, mutant)!;

    /// <summary>Runs seeds until one fails.</summary>
    public MutantDeath? FirstFailure(string profile, ulong from, long count)
    {
        var death = (string[]?)Call(
            typeof(MutantDeath), nameof(MutantDeath.FirstFailure), profile, from, count);
        return death is null ? null : MutantDeath.Of(death);
    }

    // The two copies have different types, so only common types can be passed.
    private object? Call(Type type, string method, params object[] arguments)
    {
        var own = _simulator.GetType(type.FullName!, throwOnError: true)!;
        return own.GetMethod(method, BindingFlags.Public | BindingFlags.Static)!
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }

    private sealed class MutatedContext(string name, byte[] core) : AssemblyLoadContext($"mutant {name}")
    {
        protected override Assembly? Load(AssemblyName assemblyName)
        {
            if (assemblyName.Name != CoreCompiler.AssemblyName) return null;
            using var image = new MemoryStream(core);
            return LoadFromStream(image);
        }
    }
}
