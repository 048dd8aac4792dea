using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Manager.Attempts;

namespace Hyperscale.Det.Tests.Architecture;

public sealed class LifeDiagramTests
{
    [Fact]
    public void The_diagram_of_a_slot_has_exactly_the_transitions_that_its_machine_allows() =>
        AssertDrawn<LifePhase>("core/Nodes/Gate/Slots/README.md", (before, after) => before.LeadsTo(after));

    [Fact]
    public void So_has_the_diagram_of_an_attempt() => AssertDrawn<AttemptPhase>(
        "core/Nodes/Manager/Attempts/README.md", (before, after) => before.LeadsTo(after));

    [Theory]
    [InlineData("SlotLife")]
    [InlineData("JobWork")]
    [InlineData("AttemptLife")]
    public void No_other_type_can_set_the_state(string name)
    {
        const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
        var type = typeof(SlotLife).Assembly.GetTypes().Single(one => one.Name == name);

        Assert.DoesNotContain(
            type.GetProperties(All), property => property.SetMethod is { IsPrivate: false });
        Assert.DoesNotContain(type.GetFields(All), field => !field.IsPrivate);
    }

    private static void AssertDrawn<TPhase>(string page, Func<TPhase, TPhase, bool> leadsTo)
        where TPhase : notnull
    {
        var phases = typeof(TPhase).GetNestedTypes().Select(RuntimeHelpers.GetUninitializedObject)
            .Cast<TPhase>().ToList();
        var allowed =
            from before in phases
            from after in phases
            where before.GetType() != after.GetType() && leadsTo(before, after)
            select $"{before.GetType().Name} {after.GetType().Name}";
        var drawn =
            from line in File.ReadLines(Path.Combine(Repository.Root, page))
            let ends = line.Split(':')[0].Split("-->", StringSplitOptions.TrimEntries)
            where ends is [not "[*]", not "[*]"]
            from before in Expand(ends[0])
            from after in Expand(ends[1])
            select $"{before} {after}";

        Assert.Equal(allowed.Order(StringComparer.Ordinal), drawn.Order(StringComparer.Ordinal));
    }

    private static string[] Expand(string state) => state == "Reserved" ? ["Queued", "Holding"] : [state];
}
