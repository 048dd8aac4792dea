using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>Whether a metric differs between two runs, for better or worse.</summary>
public enum DifferenceVerdict : byte { TooShort, Alike, Different }

/// <param name="Datacenter">Null for the whole job.</param>
/// <param name="Change">Whether B is better or worse than A.</param>
public sealed record DifferenceJson(
    string? Datacenter, string Metric, decimal? A, decimal? B, ChangeVerdict Change)
{
    /// <summary>The workflow that it is about; absent for all. The same goes for step and stage.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Workflow { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Step { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Stage { get; init; }

    /// <summary>Whether the runs differ by more than noise.</summary>
    public DifferenceVerdict Verdict => Change switch
    {
        ChangeVerdict.Unknown => DifferenceVerdict.TooShort,
        ChangeVerdict.WithinNoise => DifferenceVerdict.Alike,
        ChangeVerdict.Better or ChangeVerdict.Tolerated or ChangeVerdict.Worse => DifferenceVerdict.Different,
    };

    /// <summary>What it is about, in words; empty for the whole job.</summary>
    public string Place() => Datacenter
        ?? (Workflow is null ? ""
            : (Step is not null ? $"step '{Step}' of " : Stage is not null ? $"stage {Stage} of " : "")
                + $"workflow '{Workflow}'");
}

/// <summary>How a run compares with its baseline. The command line adds it; gates never send it.</summary>
/// <param name="Id">The baseline's job.</param>
/// <param name="Tolerance">A share of the baseline's values: 0.1 is 10%.</param>
/// <param name="Verdict">Of the metric that did worst.</param>
public sealed record BaselineJson(
    JobId Id, decimal Tolerance, ChangeVerdict Verdict, IReadOnlyList<DifferenceJson> Differences)
{
    /// <summary>Of workflows, their steps and their stages.</summary>
    public IReadOnlyList<DifferenceJson>? Parts { get; init; }
}
