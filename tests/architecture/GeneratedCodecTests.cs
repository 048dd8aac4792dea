using System.Globalization;
using System.Reflection;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>What the generator makes of a record that is marked <c>[Encoded]</c>.</summary>
public sealed class GeneratedCodecTests
{
    private const string Usings = "using Hyperscale.Det.Kernel.Wire;";

    private static readonly Lazy<Type> Sample = new(() => Assembly.Load(Snippet.Compile(Usings + """
        [Encoded]
        public sealed partial record R(
            [Field(1, Min = 1, Max = 9)] int Count,
            [Field(2, Max = 3, IsClipped = true, After = 3)] string Text,
            [Field(3, CountMax = 2)] IReadOnlyList<long> Items)
        {
            [Field(4)] public bool IsSet { get; init; }
            void AfterRead(ref FieldReader reader) => reader.Require(!IsSet || Items.Count > 0, "an item");
            public static void WriteOne(FieldWriter writer) => Write(writer, new R(7, "abcd", [5, 6]));
            public static string? FaultOf(byte[] bytes)
            {
                var reader = new FieldReader(bytes);
                return Read(ref reader) is null ? reader.Fault : "none";
            }
        }
        """)).GetType("R")!);

    private static readonly Lazy<Type> Flat = new(() => Assembly.Load(Snippet.Compile($$"""
        #nullable enable
        {{Usings}}
        public readonly record struct I([Field(1)] int B);
        public sealed record O([Field(1)] int A, [Field(2, IsFlat = true)] I Inner);
        [Encoded(IsUnbounded = true)]
        public sealed partial record R(
            [Field(1)] int First, [Field(4, IsFlat = true)] O? Outer, [NotEncoded] int Twice)
        {
            R AfterRead(ref FieldReader reader) => this with { Twice = First * 2 };
            public static string? Copy(byte[] bytes, FieldWriter writer)
            {
                var reader = new FieldReader(bytes);
                if (Read(ref reader) is not { } value) return reader.Fault;
                Write(writer, value);
                return value.ToString();
            }
        }
        """)).GetType("R")!);

    [Fact]
    public void Fields_are_written_in_their_order_clipped_and_without_empty_properties()
    {
        FieldWriter generated = new(), byHand = new();
        byHand.Number(1, 7);
        byHand.Number(3, 5);
        byHand.Number(3, 6);
        byHand.Text(2, "abc");

        Sample.Value.GetMethod("WriteOne")!.Invoke(null, [generated]);

        Assert.Equal(byHand.ToArray(), generated.ToArray());
    }

    [Theory]
    [InlineData("R { First = -7, Outer = , Twice = -14 }", 1, -7)]
    [InlineData("R { First = 7, Outer = O { A = 8, Inner = I { B = 9 } }, Twice = 14 }", 1, 7, 4, 8, 5, 9)]
    [InlineData("b is missing", 1, 7, 4, 8)]
    public void A_flat_record_has_its_fields_among_those_of_its_owner(
        string read, params int[] fieldsAndValues)
    {
        FieldWriter given = new(), again = new();
        foreach (var pair in fieldsAndValues.Chunk(2)) given.Number(pair[0], pair[1]);

        var text = Flat.Value.GetMethod("Copy")!.Invoke(null, [given.ToArray(), again]);

        Assert.Equal(read, text);
        Assert.Equal(read.StartsWith('R') ? given.ToArray() : [], again.ToArray());
    }

    [Theory]
    [InlineData("none", 1, 9, 3, 0, 3, 0, 60, 1)]
    [InlineData("count is missing")]
    [InlineData("count is 10; 1 to 9 is allowed", 1, 10)]
    [InlineData("items is -1; 0 to 9223372036854775807 is allowed", 1, 1, 3, -1)]
    [InlineData("items has more than 2 elements", 1, 1, 3, 0, 3, 0, 3, 0)]
    [InlineData("an item is missing", 1, 1, 4, 1)]
    public void A_reader_keeps_to_the_declarations(string fault, params int[] fieldsAndValues)
    {
        var writer = new FieldWriter();
        writer.Text(2, "");
        foreach (var pair in fieldsAndValues.Chunk(2)) writer.Number(pair[0], pair[1]);

        Assert.Equal(fault, Sample.Value.GetMethod("FaultOf")!.Invoke(null, [writer.ToArray()]));
    }

    [Theory]
    [InlineData("[Field(1)] string A", "A has no bound; add Max to its [Field]")]
    [InlineData("[Field(1)] IReadOnlyList<int> A", "A has no bound; add CountMax to its [Field]")]
    [InlineData("[Field(1)] int A, [Field(1)] int B", "B has the number of A; use a new one")]
    [InlineData("[Field(1)] int A, int B", "B would not be sent; give it a [Field]")]
    [InlineData("[Field(64)] int A", "A has the number 64; use 1 to 63")]
    [InlineData("[Field(1)] Guid A", "A cannot be encoded. Mark Guid [Encoded], or name a Codec")]
    public void A_wrong_declaration_is_an_error_that_says_what_to_do(string parameters, string text) =>
        Assert.StartsWith(
            text, ErrorOf($"[Encoded] partial record R({parameters});"), StringComparison.Ordinal);

    [Fact]
    public void A_kind_without_a_number_is_an_error() => Assert.Equal(
        "B has no number; add B to Kind",
        ErrorOf("enum Kind { A } [Encoded(typeof(Kind))] partial record R { record A : R; record B : R; }"));

    private static string ErrorOf(string source)
    {
        Snippet.Generate(Usings + source, out var refused);
        return Assert.Single(refused).GetMessage(CultureInfo.InvariantCulture);
    }
}
