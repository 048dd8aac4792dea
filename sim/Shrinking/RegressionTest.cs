using System.Text;
using Hyperscale.Det.Sim.Plans;

namespace Hyperscale.Det.Sim.Shrinking;

/// <summary>The source of a test that runs a plan and expects that no rule is broken.</summary>
internal static class RegressionTest
{
    /// <param name="name">Of the class.</param>
    public static string Write(string name, ShrunkPlan shrunk) => $$""""
        using Hyperscale.Det.Sim.Plans;
        using Hyperscale.Det.Sim.Runs;

        namespace Hyperscale.Det.Tests.Sim.Runs;

        public sealed class {{Identifier(name)}}
        {
            // Seed {{shrunk.Plan.Seed}} of profile {{shrunk.Plan.Profile}}, made smaller.
            private const string World = """
        {{Indented(PlanFile.Write(shrunk.Plan).TrimEnd())}}
                """;

            [Fact]
            public void The_rule_{{Identifier(shrunk.Failure.Checker)}}_holds()
            {
                var plan = PlanFile.Read(World, out var fault);

                Assert.Equal("", fault);
                Assert.Null(PlanRunner.Run(plan!).Failure?.Message);
            }
        }

        """";

    private static string Identifier(string text) =>
        string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'));

    private static string Indented(string text)
    {
        var lines = new StringBuilder();
        foreach (var line in text.Split('\n')) lines.Append("        ").Append(line).Append('\n');
        return lines.ToString().TrimEnd('\n');
    }
}
