using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>Each decision has its machines, nodes step them, and nothing outside its folder changes their
/// state.</summary>
public sealed class DecisionShapeTests
{
    private const string Decisions = "Hyperscale.Det.Decisions.";
    private const string Nodes = "Hyperscale.Det.Nodes";

    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<string, string> Machines = new()
    {
        ["IdempotentSubmissions"] = "GateKeys KeyWithdrawals ManagerKeys",
        ["ResourceGuards"] = "DatacenterPressure ManagerResourceGossip ResourceGuard",
        ["SloHealth"] = "PartComparisons RequestLatencies",
        ["CapacitySpillover"] = "GateCapacity SlotSpillover",
        ["RetriesAndBestEffort"] = "BestEffortManager RetryBudgetGate RetryBudgetManager",
        ["RouteLearning"] = "GateJobManager",
    };

    // Committed entries change these. The other replicated states are immutable.
    private static readonly Type[] Replicated = [typeof(KeyIndex), typeof(ManagerIdempotencyLedger)];

    private static readonly Type[] Core = typeof(IMachine<,,>).Assembly.GetTypes();

    private static readonly Lazy<List<(Type User, Mention Mention)>> Mentions = new(() =>
    [
        .. from type in Core
           from method in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared))
           from mention in MethodBodies.MentionsIn(method)
           select (type, mention),
    ]);

    public static TheoryData<string> Folders => [.. Machines.Keys];

    [Theory]
    [MemberData(nameof(Folders))]
    public void A_decision_has_its_machines(string folder) =>
        Assert.Equal(Machines[folder].Split(' '), MachinesOf(folder).Select(machine => machine.Name).Order());

    [Theory]
    [MemberData(nameof(Folders))]
    public void One_file_has_their_inputs_and_effects(string folder)
    {
        var path = Path.Combine(Repository.Root, "core", "Decisions", folder);
        var text = File.ReadAllText(Assert.Single(Directory.GetFiles(path, "*Messages.cs")));

        Assert.All(
            MachinesOf(folder).SelectMany(machine => ContractOf(machine)![..2]),
            type => Assert.Matches($@"record (struct )?{type.Name}\b", text));
    }

    [Theory]
    [MemberData(nameof(Folders))]
    public void Nodes_step_each_machine_with_every_input_and_know_every_effect(string folder) => Rule.IsKept(
        from machine in MachinesOf(folder)
        let contract = ContractOf(machine)!
        let used = MentionsBy(Nodes).Select(mention => mention.Member).ToList()
        from fault in CasesOf(contract[0])
            .Where(input => !used.Any(member => member is ConstructorInfo && member.DeclaringType == input))
            .Select(input => $"no node sends {input.FullName}")
            .Concat(CasesOf(contract[1])
            .Where(effect => effect.IsNested && !used.Any(member => Names(member, effect)))
                .Select(effect => $"no node carries out {effect.FullName}"))
            .Concat(used.Contains(machine.GetMethod("Step")!) ? [] : [$"no node steps {machine.Name}"])
        select fault);

    [Theory]
    [MemberData(nameof(Folders))]
    public void A_machine_handles_every_input(string folder) => Rule.IsKept(
        from machine in MachinesOf(folder)
        let handled = MethodBodies.MentionsIn(machine.GetMethod("Step")!).Select(mention => mention.Member)
        from input in CasesOf(ContractOf(machine)![0])
        where input.IsNested && !handled.Contains(input)
        select $"{machine.Name}.Step does not handle {input.Name}");

    [Theory]
    [MemberData(nameof(Folders))]
    public void Others_change_a_machine_only_by_its_step(string folder)
    {
        // Load generators fill digests of their own.
        var state = StateOf(MachinesOf(folder), folder).Except([typeof(TDigest), .. Replicated]).ToHashSet();

        Rule.IsKept(Changes(state, user => user.Namespace != Decisions + folder));
    }

    [Fact]
    public void Only_ledgers_change_replicated_state() => Rule.IsKept(Changes(
        [.. Replicated],
        user => user.Namespace != typeof(KeyIndex).Namespace
            && user.Namespace?.StartsWith($"{Nodes}.Ledgers", StringComparison.Ordinal) != true));

    [Fact]
    public void A_change_is_noticed() =>
        Assert.Contains(Changes([typeof(KeyIndex)], user => user.Name == "JobAdmission"), fault =>
            fault.Contains(nameof(KeyIndex.Withdraw), StringComparison.Ordinal));

    private static IEnumerable<Type> MachinesOf(string folder) =>
        Core.Where(type => type.Namespace == Decisions + folder && ContractOf(type) is not null);

    /// <summary>Its input, effect and verdict; null unless the type is a machine.</summary>
    private static Type[]? ContractOf(Type type) => type.GetInterfaces()
        .FirstOrDefault(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IMachine<,,>))
        ?.GenericTypeArguments;

    private static IEnumerable<Type> CasesOf(Type union) =>
        union.IsAbstract ? union.GetNestedTypes().Where(union.IsAssignableFrom) : [union];

    private static bool Names(MemberInfo member, Type type) => member == type || member.DeclaringType == type;

    private static IEnumerable<Mention> MentionsBy(string room) => Mentions.Value
        .Where(one => one.User.Namespace?.StartsWith(room, StringComparison.Ordinal) == true)
        .Select(one => one.Mention);

    /// <summary>The machines, and the classes of their folder that they hold.</summary>
    private static HashSet<Type> StateOf(IEnumerable<Type> machines, string folder)
    {
        var found = machines.ToHashSet();
        for (var open = new Stack<Type>(found); open.TryPop(out var type);)
        {
            foreach (var held in type.GetFields(Declared)
                .SelectMany(field => FolderArrows.Parts(field.FieldType)))
                if (held.IsClass && held.Namespace == Decisions + folder && found.Add(held)) open.Push(held);
        }

        return found;
    }

    private static IEnumerable<string> Changes(HashSet<Type> state, Func<Type, bool> isOutside) =>
        from one in Mentions.Value
        where isOutside(one.User) && one.Mention.Member.DeclaringType is { } owner && state.Contains(owner)
        where one.Mention.Member is MethodInfo method && IsChange(method)
        select $"{one.User.Name} calls {one.Mention.Member.DeclaringType!.Name}.{one.Mention.Member.Name}";

    /// <summary>Whether the method answers nothing, or sets a field of its type.</summary>
    private static bool IsChange(MethodInfo method) =>
        !method.IsStatic && method.Name is not ("Step" or "CheckInvariants" or "AddTo")
        && !method.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit))
        && (method.ReturnType == typeof(void) || MethodBodies.MentionsIn(method)
            .Any(mention =>
                mention.Code == OpCodes.Stfld && mention.Member.DeclaringType == method.DeclaringType));
}
