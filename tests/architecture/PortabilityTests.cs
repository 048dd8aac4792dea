using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>A seed gives the same run and the same files on every system and processor.</summary>
public sealed partial class PortabilityTests
{
    [Theory]
    [InlineData("Hyperscale.Det.Core.dll")]
    [InlineData("hyperscale-sim.dll")]
    public void Core_and_the_simulator_call_nothing_that_differs_between_systems(string assembly) =>
        Rule.IsKept(Violations(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, assembly))));

    [Theory]
    [InlineData("Math.Log10(x)", false)]
    [InlineData("MathF.Sin((float)x)", false)]
    [InlineData("double.Exp(x)", false)]
    [InlineData("double.Lerp(x, 2, 0.3)", false)]
    [InlineData("System.Numerics.Vector<double>.Count", false)]
    [InlineData("Environment.NewLine", false)]
    [InlineData("new System.Text.StringBuilder().AppendLine()", false)]
    [InlineData("Math.Round(Math.Sqrt(x))", true)]
    [InlineData("System.Numerics.BitOperations.Log2((uint)x)", true)]
    public void Only_exact_calls_are_allowed(string call, bool isAllowed) => Assert.Equal(
        isAllowed,
        !Violations(Snippet.Compile($"public class C {{ public object M(double x) => {call}; }}")).Any());

    // Git would commit such a file with other bytes than its author tested.
    [Fact]
    public void No_source_file_has_a_carriage_return() => Rule.IsKept(
        from file in Repository.Files(".cs")
        where file.Text.Contains('\r', StringComparison.Ordinal)
        select $"{file.Path} has CRLF line ends; save it with LF");

    // LINQ does not promise how often it computes a key, and a native build computes more of them.
    [Fact]
    public void No_sort_key_draws_a_random_number() => Rule.IsKept(
        from file in Repository.Files(".cs")
        where DrawingKey().IsMatch(file.Text)
        select $"{file.Path} draws in a sort key; use Rng.Shuffle");

    private static IEnumerable<string> Violations(byte[] image) => ReferencedMembers.Of(image)
        .Select(reference => reference.ToString())
        .Where(name => Inexact().IsMatch(name) || SystemLineEnd().IsMatch(name));

    /// <summary>IEEE 754 fixes the results of + - * / and the square root. The rest comes from the system's C
    /// library, or depends on the processor's instructions.</summary>
    [GeneratedRegex(
        @"^System\.(Math|MathF|Double|Single|Half)\."
        + @"(Exp|Log|Pow|Cbrt|RootN|Hypot|Lerp|A?(?i:sin|cos|tan)|\w+Estimate|ConvertToIntegerNative)"
        + @"|^System\.Numerics\.(Vector|Complex|BigInteger\.Log)")]
    private static partial Regex Inexact();

    [GeneratedRegex(@"\.(get_NewLine|AppendLine|WriteAllLines|AppendAllLines)$")]
    private static partial Regex SystemLineEnd();

    [GeneratedRegex(@"\.(Order|Then|Min|Max)By\w*\(\w+ => [^()]*rng\.")]
    private static partial Regex DrawingKey();
}
