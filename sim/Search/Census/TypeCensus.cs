using System.Collections.Concurrent;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Search.Census;

/// <summary>Notes which of the values that their types allow have reached machines, or come back from them.
/// </summary>
/// <remarks>All threads of a set of seeds share one. It only watches, so runs are the same without it. It
/// counts by type, so an input that one role gets counts for all roles. It does not look into job files and
/// the numbers of a load.</remarks>
public sealed class TypeCensus
{
    private static readonly Type[] CountedResults =
        [typeof(SlotOutcome), typeof(WorkflowResult), typeof(AttemptOutcome), typeof(WorkflowProgress)];

    private readonly ConcurrentDictionary<Type, Contract> _machines = [];
    private readonly Dictionary<Type, Shape?> _shapes = [];

    /// <summary>The census that a tapped core reports to; null for none.</summary>
    public static TypeCensus? Current { get; set; }

    /// <summary>Every machine of core.</summary>
    public static IReadOnlyList<Type> Machines { get; } =
        [.. typeof(INode).Assembly.GetTypes().Where(type => type.IsClass && FindContract(type) is not null)];

    /// <summary>A tapped core calls this at the end of each step.</summary>
    public static void OnStep(object verdict, object machine, object input) =>
        Current?.Record(machine.GetType(), input, verdict);

    /// <summary>Counts the machine's types even if nobody steps it.</summary>
    public void Expect(Type machine) => GetContract(machine);

    public void Record(Type machine, object input, object verdict)
    {
        var contract = GetContract(machine);
        contract.Input?.Visit(input);
        contract.Verdict.Visit(verdict);
    }

    /// <summary>What has not occurred. The fields of a case that never occurred are left out.</summary>
    public IReadOnlyList<Gap> ListGaps() =>
    [
        .. _shapes.Values.OfType<Shape>().Where(shape => shape.WasVisited)
            .Concat(_machines.Values.Select(contract => contract.Verdict))
            .SelectMany(shape => shape.ListGaps()).Distinct()
                .OrderBy(gap => gap.Name, StringComparer.Ordinal),
    ];

    /// <summary>Null for a type whose inside does not count.</summary>
    internal Shape? FindShape(Type type)
    {
        if (_shapes.TryGetValue(type, out var known)) return known;
        // A type that contains itself counts once.
        _shapes[type] = null;
        if (!IsCounted(type)) return null;
        return _shapes[type] = type.IsAbstract ? new UnionShape(type, this) : new RecordShape(type, this);
    }

    // Job files and the numbers of loads have generators and worlds of their own.
    private static bool IsCounted(Type type) =>
        type is { IsEnum: false, IsInterface: false }
        && type.Namespace?.Split('.') is ["Hyperscale", "Det", var room, ..]
        && (room is not ("Jobs" or "Kernel" or "Results") || CountedResults.Contains(type));

    private static Type[]? FindContract(Type type) => type.GetInterfaces()
        .FirstOrDefault(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IMachine<,,>))
        ?.GenericTypeArguments;

    private Contract GetContract(Type machine)
    {
        if (_machines.TryGetValue(machine, out var known)) return known;
        var types = FindContract(machine) ?? throw new ArgumentException($"{machine} is no machine");
        lock (_shapes)
        {
            // The nodes share their verdicts.
            var verdict =
                _machines.Values.Select(one => one.Verdict).FirstOrDefault(one => one.Type == types[2]);
            return _machines.GetOrAdd(machine, new Contract(FindShape(types[0]), verdict ?? new(types[2])));
        }
    }

    private sealed record Contract(Shape? Input, VerdictShape Verdict);
}

/// <param name="Name">For example <c>NodeInput.Shutdown</c>.</param>
/// <param name="Text">For example "never occurs".</param>
public sealed record Gap(string Name, string Text);
