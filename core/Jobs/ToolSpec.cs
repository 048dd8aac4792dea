namespace Hyperscale.Det.Jobs;

/// <summary>Load tools that workers can run. <see cref="ToolRules"/> says what each can do.</summary>
public enum LoadTool : byte { Wrk, Hey, Ab, Siege, JMeter, Locust, Artillery, Autocannon, K6 }

/// <summary>A load tool with the user's own script.</summary>
/// <param name="Script">A file of the job.</param>
/// <param name="Arguments">Further ones, which the tool gets as they are.</param>
public sealed record ToolSpec(
    LoadTool Tool, string? Script, string? Url, IReadOnlyList<string> Arguments);
