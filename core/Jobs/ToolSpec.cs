using Hyperscale.Det.Declarations;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>Load tools that workers can run. <see cref="ToolRules"/> says what each can do.</summary>
public enum LoadTool : byte { Wrk, Hey, Ab, Siege, JMeter, Locust, Artillery, Autocannon, K6 }

/// <summary>A load tool with the user's own script.</summary>
[Encoded, JobBlock("tool")]
public sealed partial record ToolSpec(
    [Field(1)] LoadTool Tool,
    [JobField(0, Seen.ByAll, "The tool's script", Is = Forms.File, Default = "required by some tools",
        IsPlain = false, Example = "'items.lua'")]
    [Field(2, Max = JobLimits.FileNameLengthMax)] string? Script,
    [JobField(0, Seen.ByAll, "Where the tool sends its load", Is = Forms.Url,
        Default = "required by tools without a script", IsPlain = false, Example = "'${TARGET}/items'")]
    [Field(3, Max = JobLimits.UrlLengthMax)] string? Url,
    [JobField(0, Seen.ByOwner, "Further arguments of the tool", IsAlwaysWritten = true,
        Example = "['--timeout', '5s']")]
    [Field(4, CountMax = JobLimits.CommandPartsMax, Max = JobLimits.CommandPartLengthMax)]
    IReadOnlyList<string> Arguments);
