using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Search.Shrinking;

/// <summary>The source of a test that runs a plan. It expects that no rule is broken, and that the run still
/// meets its situations: a world that has drifted away from the bug proves nothing.</summary>
internal static class RegressionTest
{
    private const int LineMax = 110;

    /// <param name="name">Of the class.</param>
    public static string Write(string name, ShrunkPlan shrunk) => $$""""
        using Hyperscale.Det.Sim.Cluster.Coverage;
        using Hyperscale.Det.Sim.Cluster.Plans;
        using Hyperscale.Det.Sim.Search.Runs;

        namespace Hyperscale.Det.Tests.Sim.Search.Runs;

        public sealed class {{Identifier(name)}}
        {
            // Seed {{shrunk.Plan.Seed}} of profile {{shrunk.Plan.Profile}}, made smaller.
            private const string World = """
        {{Packed(ShortPlan.Write(shrunk.Plan))}}
                """;

            // What the run met before it failed. Keep those that the bug needs.
            private static readonly Probe[] Situations =
            [
        {{string.Join('\n', shrunk.Situations.Select(probe => $"        Probe.{probe},"))}}
            ];

            [Fact]
            public void The_rule_{{Identifier(shrunk.Failure.Checker)}}_holds()
            {
                var plan = ShortPlan.Read(World, out var fault);
                Assert.Equal("", fault);

                var run = PlanRunner.Run(plan!);

                Assert.Null(run.Failure?.Message);
                Assert.DoesNotContain(Situations, situation => run.Coverage.Count(situation) == 0);
            }
        }

        """";

    /// <summary>The same for a load. Its rule must still find something to judge.</summary>
    public static string OfLoad(string name, IWorldPlan plan, RunFailure failure) =>
        Of(name, plan, failure, typeof(LoadResult), nameof(LoadResult.Judged));

    public static string OfSmallWorld(string name, IWorldPlan plan, RunFailure failure) =>
        Of(name, plan, failure, typeof(SmallResult), nameof(SmallResult.Counts));

    private static string Of(string name, IWorldPlan plan, RunFailure failure, Type result, string counts)
    {
        string[] namespaces = [result.Namespace!, typeof(AllProfiles).Namespace!];
        var count = failure.Checker is "invariants" or "no-exception"
            ? "run.Events"
            : $"run.{counts}[\"{failure.Checker}\"]";
        return $$""""
            {{string.Join('\n', namespaces.Order(StringComparer.Ordinal).Select(one => $"using {one};"))}}

            namespace Hyperscale.Det.Tests.Sim.Search.Runs;

            public sealed class {{Identifier(name)}}
            {
                // Seed {{plan.Seed}} of profile {{plan.Profile}}, made smaller.
                private const string World = """
            {{string.Join('\n', Packed(plan.Write().TrimEnd()).Split('\n').Select(Continued))}}
                    """;

                [Fact]
                public void The_rule_{{Identifier(failure.Checker)}}_holds()
                {
                    var text = World.ReplaceLineEndings("\n").Replace("\\\n", "", StringComparison.Ordinal);
                    var plan = AllProfiles.ReadPlan(text, out var fault);
                    Assert.Equal("", fault);

                    var run = ({{result.Name}})plan!.Run();

                    Assert.Null(run.Failure?.Message);
                    Assert.NotEqual(0, {{count}});
                }
            }

            """";
    }

    /// <summary>Breaks a long text of JSON, with a backslash at the end of each line.</summary>
    private static string Continued(string line)
    {
        if (line.Length <= LineMax) return line;
        var cut = LineMax - (char.IsLowSurrogate(line[LineMax - 1]) ? 2 : 1);
        return $"{line[..cut]}\\\n{Continued(new string(' ', 8) + line[cut..])}";
    }

    private static string Identifier(string text) =>
        string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'));

    /// <summary>Joins the short lines of a plan. Each fault and operation still begins a line.</summary>
    private static string Packed(string json)
    {
        var lines = new List<string>();
        foreach (var line in json.Split('\n'))
        {
            var text = line.Trim();
            var depth = (line.Length - line.TrimStart().Length) / 2;
            var isInner = depth > 2 || text[0] is '}' or ']';
            if (isInner && lines[^1].Length + text.Length < LineMax) lines[^1] += $" {text}";
            else lines.Add(new string(' ', 8 + (2 * Math.Min(depth, 3))) + text);
        }

        return string.Join('\n', lines);
    }
}
