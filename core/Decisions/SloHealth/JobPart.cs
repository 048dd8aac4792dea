using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>How a job did in one datacenter, best first. The last two are bad.</summary>
public enum PartGrade : byte
{
    MetSlo,

    /// <summary>It has no <c>slo</c>, or has missed it only narrowly.</summary>
    Good,

    /// <summary>It has clearly missed its <c>slo</c>.</summary>
    Slow,

    /// <summary>It has failed, or has crossed one of the job's limits on errors.</summary>
    Failing,
}

/// <summary>What a job did in one datacenter.</summary>
/// <param name="Work">Equal for the same requests, load and owner.</param>
/// <param name="Worst">If the part is bad, it counts against the target of this request.</param>
/// <param name="Targets">All that it has loaded.</param>
/// <param name="Age">Since its end, at the time of sending.</param>
[Encoded]
public sealed partial record JobPart(
    [Field(1)] JobId Job,
    [Field(2, Max = CapacityLimits.NameLengthMax)] string JobName,
    [Field(3, Max = CapacityLimits.NameLengthMax)] string Datacenter,
    [Field(4)] long Work,
    [Field(5)] PartGrade Grade,
    [Field(6)] RequestLatency Worst,
    [Field(7, CountMax = SloLimits.PartRequestsMax, Max = RequestName.LengthMax)]
    IReadOnlyList<string> Targets,
    [Field(8, Max = SloLimits.AgeMsMax, InMilliseconds = true)] Duration Length,
    [Field(9, Max = SloLimits.AgeMsMax, InMilliseconds = true)] Duration Age)
{
    public const int Million = 1_000_000;

    // A flaky target crosses a limit now and then, wherever the job runs.
    private const int FailsTimesMin = 3;

    /// <summary>The share of its requests that have failed; all if the part itself has.</summary>
    [Field(10, Max = Million)]
    public int FailedMillionths { get; init; }

    public bool IsBad => Grade >= PartGrade.Slow;

    /// <summary>A job without an <c>slo</c> says nothing about latency.</summary>
    /// <param name="fault"><see cref="PartGrade.Slow"/> or <see cref="PartGrade.Failing"/>.</param>
    public bool IsFreeOf(PartGrade fault) =>
        fault == PartGrade.Failing ? Grade != PartGrade.Failing : Grade == PartGrade.MetSlo;

    /// <summary>Slow users send fewer requests, so a slow part can stay below a limit that fails others.
    /// </summary>
    public bool IsClearlyBetterThan(JobPart bad) => !IsBad && IsFreeOf(bad.Grade)
        && (bad.Grade == PartGrade.Slow || FailedMillionths * FailsTimesMin <= bad.FailedMillionths);

    /// <summary>Requests are judged one by one, so a fast one cannot hide a slow one.</summary>
    public static PartGrade GradeLatencies(IReadOnlyList<RequestLatency> requests, SloConfig config)
    {
        var worstScore = requests.Where(request => !request.Target.IsNone)
            .Max(request => (float?)request.Summary.Score);
        if (worstScore is not { } score) return PartGrade.Good;

        return SloComplianceScore.LevelOf(score, config.Levels) switch
        {
            SloLevel.Exceeding or SloLevel.Meeting => PartGrade.MetSlo,
            SloLevel.Warning => PartGrade.Good,
            SloLevel.Violating or SloLevel.Critical => PartGrade.Slow,
        };
    }
}
