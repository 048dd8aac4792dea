using System.Globalization;
using System.Reflection;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>What the generator makes of a type that is marked <c>[Fingerprinted]</c>.</summary>
public sealed class GeneratedFingerprintTests
{
    [Theory]
    [InlineData("int _n;", "_n++;")]
    [InlineData("long? N { get; set; }", "N = 0;")]
    [InlineData("readonly List<int> _a = [1], _b = [];", "_a.Clear(); _b.Add(1);")]
    [InlineData("readonly SortedMap<int, (bool, int)> _m = new() { [1] = (true, 0) };", "_m[1] = default;")]
    [InlineData("class P { public P? Next { get; set; } } readonly P _p = new();", "_p.Next = new();")]
    [InlineData("abstract record S; record A : S; record B : S; S _s = new A();", "_s = new B();")]
    [InlineData("readonly DeadlineQueue<int> _due = new();", "_due.Set(1, new Instant(5));")]
    [InlineData("", "left++;")]
    public void A_change_of_state_changes_the_fingerprint(string members, string change) =>
        Assert.True(Changes(members, change));

    [Theory]
    [InlineData("[NotInFingerprint(\"a test\")] int _n;", "_n++;")]
    [InlineData("[field: NotInFingerprint(\"a test\")] int N { get; set; }", "N++;")]
    [InlineData("sealed record SomeConfig(int N); SomeConfig _config = new(1);", "_config = new(2);")]
    [InlineData("", "given.Next();")]
    public void Marked_fields_configs_and_given_objects_are_left_out(string members, string change) =>
        Assert.False(Changes(members, change));

    [Theory]
    [InlineData("Action? _then;", "_then cannot be added to the fingerprint of C: Action has no fingerprint")]
    [InlineData("HashSet<int> _all = [];", "HashSet has no fixed order. Use SortedMap")]
    [InlineData("class P { int _n; } P _p = new();", "P._n is private. Mark P [Fingerprinted]")]
    [InlineData("sealed class P(int n) { void Step() => n++; } P _p = new(1);", "P.n is private")]
    public void A_field_that_cannot_be_added_is_an_error_that_says_what_to_do(string members, string text)
    {
        Snippet.Generate(Machine(members, ""), out var refused);

        var message = Assert.Single(refused).GetMessage(CultureInfo.InvariantCulture);
        Assert.Contains(text, message, StringComparison.Ordinal);
        Assert.EndsWith("mark it [NotInFingerprint(\"why\")]", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_order_of_declarations_does_not_change_a_fingerprint()
    {
        static string Written(string members) =>
            $"{Snippet.Generate(Machine(members, ""), out _).SyntaxTrees.Last()}";

        Assert.Equal(
            Written("int _a; S? _s; abstract record S; record A : S; record B : S;"),
            Written("S? _s; int _a; abstract record S; record B : S; record A : S;"));
    }

    private static bool Changes(string members, string change) =>
        (bool)Assembly.Load(Snippet.Compile(Machine(members, change)))
            .GetType("C")!.GetMethod("Changes")!.Invoke(null, null)!;

    private static string Machine(string members, string change) => $$"""
        using Hyperscale.Det.Kernel;
        [Fingerprinted]
        public sealed partial class C(int left, Rng given)
        {
            {{members}}
            void Change() { {{change}} }
            ulong Print() { var print = new Fingerprint(); AddTo(ref print); return print.Value; }
            public static bool Changes()
            {
                C same = new(0, new Rng(1)), changed = new(0, new Rng(1));
                changed.Change();
                return same.Print() != changed.Print();
            }
        }
        """;
}
