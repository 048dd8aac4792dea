using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;

namespace Hyperscale.Det.Shell.Json;

/// <summary>How a run compares with its baseline. The command line adds it; gates never send it.</summary>
/// <param name="Id">The baseline's job.</param>
/// <param name="Tolerance">A share of the baseline's values: 0.1 is 10%.</param>
/// <param name="Verdict">Of the metric that did worst.</param>
public sealed record BaselineJson(
    JobId Id,
    decimal Tolerance,
    [property: JsonConverter(typeof(LowerCamel<ChangeVerdict>))] ChangeVerdict Verdict,
    IReadOnlyList<DifferenceJson> Differences);
