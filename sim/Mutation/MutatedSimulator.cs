using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>A second copy of the simulator with a mutated core or load generator. It does not affect the
/// first one.</summary>
public sealed class MutatedSimulator
{
    private readonly MutatedContext _context;
    private readonly Type? _switches;

    /// <param name="images">The assemblies that differ from the built ones.</param>
    /// <param name="tests">Path of core's test assembly; null if no test is to run.</param>
    internal MutatedSimulator(byte[][] images, string? tests = null)
    {
        _context = new MutatedContext(tests);
        var loaded = Array.ConvertAll(images, image => _context.LoadFromStream(new MemoryStream(image)));
        _context.LoadFromAssemblyPath(typeof(MutatedSimulator).Assembly.Location);
        _switches = loaded[0].GetType(MutantSwitches.Type);
        if (_switches is null) return;
        // A mutant that computed a static value would leave it to all later ones.
        foreach (var type in loaded.SelectMany(assembly => assembly.GetTypes()))
            if (!type.ContainsGenericParameters) RuntimeHelpers.RunClassConstructor(type.TypeHandle);
    }

    /// <summary>The tests of core that run in every test run.</summary>
    internal IEnumerable<string> TestNames => MutatedTest.NamesIn(_context.Tests);

    /// <summary>Null, with a fault, if the change cannot be made or does not compile.</summary>
    public static MutatedSimulator? Load(Mutant mutant, out string fault, string? tests = null) =>
        MutantCompiler.Compile(mutant, out fault) is { } image ? new MutatedSimulator([image], tests) : null;

    /// <summary>Runs seeds until one fails.</summary>
    public MutantDeath? FirstFailure(string profile, ulong from, long count)
    {
        var death = (string[]?)Call(
            typeof(MutantDeath), nameof(MutantDeath.FirstFailure), profile, from, count);
        return death is null ? null : MutantDeath.Of(death);
    }

    /// <summary>Gives each item to the next free simulator. Each simulator has a thread.</summary>
    internal static void Share<T>(
        IReadOnlyList<MutatedSimulator> simulators, IEnumerable<T> items, Action<MutatedSimulator, T> run)
    {
        var left = new ConcurrentQueue<T>(items);
        Parallel.ForEach(simulators, simulator =>
        {
            while (left.TryDequeue(out var item)) run(simulator, item);
        });
    }

    /// <param name="usual">The result without a mutant. If the trial takes far longer, the loops of a core
    /// with switches throw.</param>
    internal TrialResult Run(Trial trial, TrialResult? usual = null)
    {
        var fuel = _switches?.GetField(MutantSwitches.Fuel);
        var roundsMax = usual?.RoundsMax ?? long.MaxValue;
        fuel?.SetValue(null, roundsMax);
        // The rounds of an endless loop can get ever slower. It repeats, because a round can undo its write.
        var watchdog = new Timer(
            _ => fuel?.SetValue(null, -1L), null, usual?.TimeMax ?? Timeout.InfiniteTimeSpan,
            TimeSpan.FromSeconds(1));
        var started = Stopwatch.GetTimestamp();
        var (broken, digest) = Judge(trial);
        watchdog.Dispose();
        var left = (long?)fuel?.GetValue(null) ?? roundsMax;
        fuel?.SetValue(null, long.MaxValue);
        return new TrialResult(
            left < 0 ? "it does not end" : broken, digest, roundsMax - Math.Max(0, left),
            Stopwatch.GetElapsedTime(started));
    }

    /// <summary>How often each switch or branch was reached since the last call.</summary>
    internal long[] TakeHits()
    {
        var hits = (long[])_switches!.GetField(MutantSwitches.Hits)!.GetValue(null)!;
        long[] taken = [.. hits];
        Array.Clear(hits);
        return taken;
    }

    /// <summary>The small plan of a failing seed.</summary>
    internal (IWorldPlan Plan, int Items) Shrink(string profile, ulong seed, TimeSpan within)
    {
        var (text, items) =
            ((string, int))Call(typeof(MutantDeath), nameof(MutantDeath.Shrink), profile, seed, within)!;
        return (AllProfiles.ReadPlan(text, out var fault) ?? throw new InvalidDataException(fault), items);
    }

    /// <summary>Turns one mutant of a core with switches on, and the others off; 0 for none.</summary>
    internal MutatedSimulator SwitchTo(int number)
    {
        _switches!.GetField(MutantSwitches.Field)!.SetValue(null, number);
        return this;
    }

    /// <summary>Calls a static method of the copy. The two copies have different types, so only common types
    /// can be passed.</summary>
    internal object? Call(Type type, string method, params object[] arguments) =>
        _context.LoadFromAssemblyName(type.Assembly.GetName()).GetType(type.FullName!, throwOnError: true)!
            .GetMethod(method, BindingFlags.Public | BindingFlags.Static)!
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    private (string? Broken, RunDigest Digest) RunSeed(Trial trial)
    {
        var (broken, hash, events, answers, ends) = ((string?, ulong, long, ulong, ulong))Call(
            typeof(Trial), nameof(Trial.RunSeed), trial.Name, trial.Seed)!;
        return (broken, new RunDigest(hash, events, answers, ends));
    }

    private (string? Broken, RunDigest Digest) Judge(Trial trial)
    {
        try
        {
            return trial.Kind switch
            {
                TrialKind.Seeds => RunSeed(trial),
                TrialKind.Coyote =>
                    ((string?)Call(
                        typeof(Trial), nameof(Trial.RunSchedules), trial.Name, trial.Seed), default),
                TrialKind.Tests => (MutatedTest.Run(_context.Tests, trial.Name), default),
            };
        }
        catch (Exception e)
        {
            // A mutant can throw anywhere, also while a world is built or judged. That ends a real run too.
            return ($"{e.GetType().Name}: {e.Message}", default);
        }
    }

    private sealed class MutatedContext(string? tests) : AssemblyLoadContext("mutants")
    {
        private readonly AssemblyDependencyResolver? _resolver = tests is null ? null : new(tests);

        public Assembly Tests => LoadFromAssemblyPath(tests!);

        protected override Assembly? Load(AssemblyName assemblyName) =>
            Assemblies.FirstOrDefault(loaded => loaded.GetName().Name == assemblyName.Name)
            ?? (PathOf(assemblyName) is { } path ? LoadFromAssemblyPath(path) : null);

        // Each library of the product is loaded again, so that it calls the mutated ones. So is JsonPath:
        // its static table would call the functions of whichever copy came last.
        private string? PathOf(AssemblyName name) =>
            (name.Name == "JsonPath.Net"
                || name.Name!.StartsWith("Hyperscale.Det.", StringComparison.Ordinal))
            && Path.Combine(AppContext.BaseDirectory, $"{name.Name}.dll") is var own && File.Exists(own)
                ? own
                : _resolver?.ResolveAssemblyToPath(name);
    }
}
