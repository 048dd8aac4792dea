using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Coyote;
using Microsoft.Coyote.Runtime;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>The state of a search that tries every choice once, and then ends.</summary>
/// <remarks>Coyote keeps no states, so alone it would search on from a state once for each order that leads
/// there. It also keeps two methods internal that this search needs.</remarks>
internal sealed class DepthFirst
{
    private const BindingFlags Internal =
        BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private static readonly Type Runtime = typeof(ICoyoteRuntime).Assembly
        .GetType("Microsoft.Coyote.Runtime.CoyoteRuntime", throwOnError: true)!;

    private static readonly PropertyInfo Current = Runtime.GetProperty("Current", Internal)!;
    private static readonly MethodInfo Detach = Runtime.GetMethod("Detach", Internal)!;

    private static readonly object BoundReached =
        Enum.Parse(Detach.GetParameters()[0].ParameterType, "BoundReached");

    private readonly HashSet<ulong> _states = [];

    // Each state, by the first order of turns that has led to it.
    private readonly Dictionary<ulong, ulong> _stateOf = [];

    public int States => _states.Count;

    public static Configuration Configure() =>
        WithDFSStrategy(Configuration.Create()).WithTestingIterations(int.MaxValue);

    /// <summary>Ends the running schedule without a bug, as a bound of steps does.</summary>
    /// <exception cref="ThreadInterruptedException">Always; Coyote expects it.</exception>
    public static void EndSchedule() =>
        Detach.Invoke(Current.GetValue(null), BindingFlags.DoNotWrapExceptions, null, [BoundReached], null);

    /// <summary>Whether the search goes on from here: the state is new, or this path was the first to
    /// it.</summary>
    public bool Enter(ulong path, ulong state)
    {
        if (!_stateOf.TryGetValue(path, out var known))
            return _states.Add(state) && _stateOf.TryAdd(path, state);
        return known == state ? true : throw Uncontrolled.Runs();
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern Configuration WithDFSStrategy(Configuration settings);
}
