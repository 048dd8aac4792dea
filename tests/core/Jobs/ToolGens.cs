using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs;

/// <summary>Workflows of load tools that a job file can say.</summary>
internal static class ToolGens
{
    public static readonly Gen<string> File =
        Gen.String[Gen.Char['a', 'z'], 1, 9].Select(name => $"scripts/{name}.txt");

    public static Gen<WorkflowSpec> Workflow(string name) =>
        from tool in Gen.Enum<LoadTool>()
        let traits = ToolRules.Of(tool)
        from seconds in Gen.Long[1, JobLimits.DurationSecondsMax]
        from ramp in Gen.Long[1, seconds].Select(Duration.FromSeconds).Nullable()
        from vus in Gen.Int[1, JobLimits.VusMax]
        from rate in ValidJobs.Rate
        from isRate in traits.HasVus && traits.HasRate ? Gen.Bool : Gen.Const(traits.HasRate)
        from most in Gen.Int[1, JobLimits.VusMax].Nullable()
        from script in File
        from arguments in Gen.String[Gen.Char[' ', '~'], 0, 9].List[0, 3]
        select new WorkflowSpec(
            name, WorkflowKind.Tool, 1, Duration.FromSeconds(seconds), Duration.FromSeconds(5),
            isRate ? null : vus, isRate ? rate : null, [], null, null, null)
        {
            Ramp = traits.HasRamp && !isRate ? ramp : null,
            MaxVus = isRate ? most : null,
            Tool = new ToolSpec(
                tool,
                traits.Script is null ? null : script,
                tool == LoadTool.Siege ? null : "http://a.example/items",
                arguments),
        };
}
