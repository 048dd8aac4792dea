using System.Reflection;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>Coyote does not rewrite the worlds that it runs, so it would not see these calls. Core has its
/// own, stricter list.</summary>
public sealed partial class UncontrolledCallsTests
{
    [Fact]
    public void The_worlds_of_Coyote_use_no_thread_clock_or_random_number() => Rule.IsKept(Violations(
        SourceTree.Sim.Assemblies.SelectMany(assembly => assembly.GetTypes())
            .Where(type => RunByCoyote().IsMatch(type.FullName!))));

    [Theory]
    [InlineData("System.Threading.Tasks.Task.Run(() => 1)", false)]
    [InlineData("new System.Threading.Thread(() => { })", false)]
    [InlineData("Guid.NewGuid()", false)]
    [InlineData("Random.Shared", false)]
    [InlineData("DateTime.UtcNow", false)]
    [InlineData("System.Diagnostics.Stopwatch.GetTimestamp()", false)]
    [InlineData("Math.Max(1, 2)", true)]
    public void Such_a_call_is_seen(string call, bool isAllowed) => Assert.Equal(
        isAllowed,
        !Violations(
            Assembly.Load(Snippet.Compile($"public class C {{ public object M() => {call}; }}")).GetTypes())
            .Any());

    private static IEnumerable<string> Violations(IEnumerable<Type> types) =>
        from type in types
        from method in type.GetMembers(FolderArrows.Declared).OfType<MethodBase>()
        from mention in MethodBodies.MentionsIn(method)
        let name = $"{mention.Member.DeclaringType?.FullName}.{mention.Member.Name}"
        where Uncontrolled().IsMatch(name)
        select $"{type.Name}.{method.Name} calls {name}";

    // Other builds of core and the shrinking of plans are no part of a schedule.
    [GeneratedRegex(
        @"\.Sim\.(Engine|Checkers|Cluster(?!\.Versions)|Search\.(Monitors|Small(?!\.SmallPlan)"
        + @"|Coyote\.(Decisions|Nodes|Suites)))\.")]
    private static partial Regex RunByCoyote();

    [GeneratedRegex(
        @"^System\.(Threading\.(Tasks|Thread|Timer|Channels)|Random\.|Guid\.|DateTime|TimeProvider"
        + @"|Diagnostics\.Stopwatch|Environment\.get_TickCount)")]
    private static partial Regex Uncontrolled();
}
