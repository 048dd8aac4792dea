using System.Reflection;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>A fingerprint covers the whole state. Otherwise two different states look the same.</summary>
public sealed class FingerprintTests
{
    [Fact]
    public void Every_hand_written_fingerprint_of_core_covers_every_field() =>
        Rule.IsKept(FingerprintGaps.In(typeof(Kernel.Fingerprint).Assembly)
            .Select(gap =>
                $"{gap} is not in the fingerprint. Add it in AddTo of its type. If it follows from other "
                + "fields, or no later step reads it, mark it [NotInFingerprint(\"why\")] instead."));

    [Theory]
    [InlineData("int _left; public void Step() => _left++;")]
    [InlineData("readonly List<int> _left = [];")]
    [InlineData("public int Left { get; set; }")]
    [InlineData("readonly int _left; C(int left) => _left = left; static C Make() => new C(1);")]
    public void A_field_that_is_left_out_is_found(string members) =>
        Assert.EndsWith("left", Assert.Single(GapsOf(members, "")), StringComparison.OrdinalIgnoreCase);

    [Theory]
    [InlineData("long _sum; public void Step() => _sum++;", "print.Add(_sum);")]
    [InlineData("public long Sum { get; set; }", "print.Add(Sum);")]
    [InlineData("long _sum; public void Step() => _sum++; long Twice() => _sum * 2;", "print.Add(Twice());")]
    [InlineData("readonly List<int> _all = []; int At(int n) => _all[n];", "new[] { 1 }.Select(n => At(n));")]
    [InlineData("long _n; void Set() => _n++; IEnumerable<long> All() { yield return _n; }", "All();")]
    public void A_field_that_is_read_on_the_way_is_covered(string members, string body) =>
        Assert.Empty(GapsOf(members, body));

    [Fact]
    public void A_field_of_a_part_that_is_left_out_is_found() =>
        Assert.EndsWith("Left", Assert.Single(GapsOf(
            "class Part { public int Left { get; set; } } readonly List<Part> _parts = [];",
            "print.Add((long)_parts.Count);")), StringComparison.Ordinal);

    [Theory]
    [InlineData("record SomeConfig; readonly SomeConfig _config = new();")]
    [InlineData("[NotInFingerprint(\"a test\")] int _count; public void Step() => _count++;")]
    [InlineData("[field: NotInFingerprint(\"a test\")] public int Count { get; set; }")]
    public void A_config_or_a_marked_field_may_be_left_out(string members) =>
        Assert.Empty(GapsOf(members, ""));

    private static IReadOnlyList<string> GapsOf(string members, string body) =>
        FingerprintGaps.In(Assembly.Load(Snippet.Compile($$"""
            using Hyperscale.Det.Kernel;
            public class C { {{members}} public void AddTo(ref Fingerprint print) { {{body}} } }
            """)));
}
