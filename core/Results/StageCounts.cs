using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>The requests that began in the stages of one name.</summary>
/// <param name="Ran">How long the load was in them; a sum adds all parts.</param>
/// <param name="Steps">Only those that sent something.</param>
[Encoded]
public sealed partial record StageCounts(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2)] Duration Ran,
    [Field(3, CountMax = JobLimits.StepsMax)] IReadOnlyList<StepStats> Steps)
{
    public static IReadOnlyList<StageCounts> Merge(IReadOnlyList<StageCounts> a, IReadOnlyList<StageCounts> b) =>
        NamedSums.Of(a, b, stage => stage.Name, Sum, NamedStages.CountMax + 1, stage => stage with { Name = "" });

    // The steps of a job file are never summed as others, although each part lists only some.
    private static StageCounts Sum(StageCounts a, StageCounts b) => new(
        a.Name,
        a.Ran + b.Ran,
        [
            .. a.Steps.Concat(b.Steps).GroupBy(step => step.Name, StringComparer.Ordinal)
                .Select(same => same.Aggregate(RequestCounts.Plus)).Take(JobLimits.StepsMax),
        ]);

    private void AfterRead(ref FieldReader reader) => AttemptStats.CheckSums(ref reader, Steps, []);
}
