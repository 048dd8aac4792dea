using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>Load tools that workers can run. <see cref="ToolRules"/> says what each can do.</summary>
public enum LoadTool : byte { Wrk, Hey, Ab, Siege, JMeter, Locust, Artillery, Autocannon, K6 }

/// <summary>A load tool with the user's own script.</summary>
[Encoded, JobBlock("tool")]
public sealed partial record ToolSpec(
    [Field(1)] LoadTool Tool,
    [JobField(Seen.ByAll, "The tool's script", Is = Forms.File, Default = "required by some tools",
        IsPlain = false, Example = "'items.lua'")]
    [Field(2, Max = JobLimits.FileNameLengthMax)] string? Script,
    [JobField(Seen.ByAll, "Where the tool sends its load", Is = Forms.Url,
        Default = "required by tools without a script", IsPlain = false, Example = "'${TARGET}/items'")]
    [Field(3, Max = JobLimits.UrlLengthMax)] string? Url,
    [JobField(Seen.ByOwner, "Further arguments of the tool", IsAlwaysWritten = true,
        Example = "['--timeout', '5s']")]
    [Field(4, CountMax = JobLimits.CommandPartsMax, Max = JobLimits.CommandPartLengthMax)]
    IReadOnlyList<string> Arguments)
{
    [Field(5, CountMax = JobLimits.VariablesMax)]
    public IReadOnlyList<ScriptValue> Values { get; init; } = [];

    /// <summary>Whether only the script can use one of its <see cref="Values"/>. Otherwise the job's
    /// steps have them too, so its hash leaves them out.</summary>
    [Field(6)]
    public bool NeedsValues { get; init; }

    public bool TakesValues => Tool is LoadTool.K6 or LoadTool.Locust or LoadTool.JMeter;

    /// <summary>The value that the user's arguments give an option; null if they do not have it. The last one
    /// counts, as in the tools.</summary>
    public string? Option(params ReadOnlySpan<string> names)
    {
        for (var i = Arguments.Count - 1; i >= 0; i--)
        {
            foreach (var name in names)
            {
                if (!Arguments[i].StartsWith(name, StringComparison.Ordinal)) continue;
                var rest = Arguments[i][name.Length..];
                if (rest == "") return i + 1 < Arguments.Count ? Arguments[i + 1] : "";
                if (rest[0] == '=') return rest[1..];
                if (name.Length == 2 && char.IsAsciiDigit(rest[0])) return rest;
            }
        }

        return null;
    }

    /// <summary>Those of the options that the user's arguments have.</summary>
    /// <param name="options">With spaces between them.</param>
    public IEnumerable<string> Among(string options) =>
        options.Split(' ', StringSplitOptions.RemoveEmptyEntries).Where(name => Option(name) is not null);

    /// <summary>For how long the tool lets iterations finish after the duration. For k6 it is its default,
    /// and the time that k6 needs to start.</summary>
    internal Duration FindGracefulStop()
    {
        if (Tool == LoadTool.K6) return Duration.FromSeconds(35);
        if (Tool != LoadTool.Locust || Option("--stop-timeout", "-s") is not { } text) return Duration.Zero;
        // Locust takes a plain number as seconds.
        return Duration.TryParse(text, out var time) || Duration.TryParse($"{text}s", out time)
            ? Duration.Shorter(time, Duration.FromSeconds(JobLimits.DurationSecondsMax))
            : Duration.Zero;
    }
}
