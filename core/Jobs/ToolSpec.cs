using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>Load tools that workers can run. <see cref="ToolRules"/> says what each can do.</summary>
public enum LoadTool : byte { Wrk, Hey, Ab, Siege, JMeter, Locust, Artillery, Autocannon, K6 }

/// <summary>A load tool with the user's own script.</summary>
/// <param name="Script">A file of the job.</param>
/// <param name="Arguments">Further ones, which the tool gets as they are.</param>
[Encoded]
public sealed partial record ToolSpec(
    [Field(1)] LoadTool Tool,
    [Field(2, Max = JobLimits.FileNameLengthMax)] string? Script,
    [Field(3, Max = JobLimits.UrlLengthMax)] string? Url,
    [Field(4, CountMax = JobLimits.CommandPartsMax, Max = JobLimits.CommandPartLengthMax)]
    IReadOnlyList<string> Arguments);
