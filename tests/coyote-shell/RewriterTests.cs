using System.Text.Json.Nodes;
using Hyperscale.Det.Tests.Architecture;

namespace Hyperscale.Det.Tests.CoyoteShell;

/// <summary>What Coyote's rewriter does not know must not hide a race.</summary>
public sealed class RewriterTests
{
    [Fact]
    public void Coyote_finds_a_race_between_two_locks_of_an_object() => Assert.Contains(
        "lost update",
        Race(new object(), (gate, action) =>
        {
            lock (gate) action();
        }).BreaksAndReplays(),
        StringComparison.Ordinal);

    // If this fails, Coyote has learned the type, and the next test can go.
    [Fact]
    public void Coyote_misses_the_same_race_with_the_type_Lock() =>
        Race(new Lock(), (gate, action) =>
        {
            lock (gate) action();
        }).HoldsAlways();

    [Fact]
    public void The_rewritten_assemblies_use_no_lock_that_Coyote_does_not_know()
    {
        string[] unknown = ["Lock", "SpinLock", "Mutex", "ReaderWriterLock", "ReaderWriterLockSlim"];
        var assemblies = JsonNode.Parse(ReadOutput("rewrite.coyote.json"))!["Assemblies"]!.AsArray()
            .GetValues<string>().Except([typeof(RewriterTests).Module.Name]).ToList();

        Assert.NotEmpty(assemblies);
        Assert.Empty(
            from assembly in assemblies
            from reference in ReferencedMembers.Of(ReadOutput(assembly))
            where reference is { Namespace: "System.Threading", Member: null }
                && unknown.Contains(reference.Type)
            select $"{assembly} uses {reference}; lock an object instead");
    }

    private static byte[] ReadOutput(string file) =>
        File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, file));

    private static Scenario Race<T>(T gate, Action<T, Action> locked) => Scenario.Of(async () =>
    {
        var count = 0;
        Task[] both = [Task.Run(Increment), Task.Run(Increment)];
        await Task.WhenAll(both);
        Assert.True(count == 2, "lost update");

        void Increment()
        {
            var seen = 0;
            locked(gate, () => seen = count);
            locked(gate, () => count = seen + 1);
        }
    });
}
