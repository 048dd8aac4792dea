using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>The result of <c>hyperscale limit</c>. Loads are those of all datacenters together.</summary>
/// <param name="Text">The outcome in words, and what to do next.</param>
/// <param name="Unit">What loads are counted in.</param>
/// <param name="Held">The highest load that held below <paramref name="Missed"/>; null for none.</param>
/// <param name="Missed">The lowest load that did not hold; null for none.</param>
/// <param name="Jobs">The steps and the checks of recovery, in their order.</param>
public sealed record LimitJson(
    string Name,
    [property: JsonConverter(typeof(LowerCamel<LimitOutcome>))] LimitOutcome Outcome,
    string Text,
    string Unit,
    decimal? Held,
    decimal? Missed,
    decimal Min,
    decimal Max,
    IReadOnlyList<string> Thresholds,
    IReadOnlyList<string> Notes,
    IReadOnlyList<LimitJobJson> Jobs)
{
    /// <summary>How many jobs were steps.</summary>
    public int Steps => Jobs.Count(job => job.Step is not null);
}

/// <param name="Step">Counts from 1; null for a check of recovery.</param>
/// <param name="Reason">Why the load did not hold; empty if it did.</param>
/// <param name="Throughput">Successful requests a second.</param>
public sealed record LimitJobJson(
    int? Step,
    JobId Id,
    [property: JsonConverter(typeof(LowerCamel<StepPurpose>))] StepPurpose Purpose,
    decimal Load,
    [property: JsonConverter(typeof(LowerCamel<LoadVerdict>))] LoadVerdict Verdict,
    string Reason,
    decimal Throughput,
    NumbersJson Numbers)
{
    /// <summary>What the verdict rests on. It is not in the JSON.</summary>
    internal TrialResult? Result { get; init; }
}
