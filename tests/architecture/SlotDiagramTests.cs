using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Nodes.Gate.Slots;

namespace Hyperscale.Det.Tests.Architecture;

public sealed class SlotDiagramTests
{
    [Fact]
    public void The_diagram_has_exactly_the_transitions_that_the_machine_allows()
    {
        var phases =
            typeof(LifePhase).GetNestedTypes().Select(RuntimeHelpers.GetUninitializedObject).Cast<LifePhase>()
            .ToList();
        var allowed =
            from before in phases
            from after in phases
            where before.GetType() != after.GetType() && before.LeadsTo(after)
            select $"{before.GetType().Name} {after.GetType().Name}";
        var drawn =
            from line in File.ReadLines(Path.Combine(Repository.Root, "core/Nodes/Gate/Slots/README.md"))
            let ends = line.Split(':')[0].Split("-->", StringSplitOptions.TrimEntries)
            where ends is [not "[*]", not "[*]"]
            from before in Expand(ends[0])
            from after in Expand(ends[1])
            select $"{before} {after}";

        Assert.Equal(allowed.Order(StringComparer.Ordinal), drawn.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("SlotLife")]
    [InlineData("JobWork")]
    public void No_other_type_can_set_the_state(string name)
    {
        const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
        var type = typeof(SlotLife).Assembly.GetTypes().Single(one => one.Name == name);

        Assert.DoesNotContain(
            type.GetProperties(All), property => property.SetMethod is { IsPrivate: false });
        Assert.DoesNotContain(type.GetFields(All), field => !field.IsPrivate);
    }

    private static string[] Expand(string state) => state == "Reserved" ? ["Queued", "Holding"] : [state];
}
