using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>What the target of a load tool does.</summary>
internal enum TargetMood { Healthy, Failing, Silent, Late, Refusing, Redirecting, Closing }

/// <summary>A row of <see cref="ToolSituations"/>: a job of one tool, its target, and what must come of
/// it.</summary>
internal sealed record ToolSituation(string Name, TargetMood Target = TargetMood.Healthy)
{
    /// <summary>Null for the tool's usual one.</summary>
    public string? Script { get; init; }

    /// <summary>Fields of the workflow in YAML; null for two users, or a low rate.</summary>
    public string? Load { get; init; }

    public int Seconds { get; init; } = 3;

    public int TimeoutSeconds { get; init; } = 120;

    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Whether the job fails, whatever its thresholds.</summary>
    public bool Fails { get; init; }

    /// <summary>A part of a note or of the reason.</summary>
    public string? Says { get; init; }

    /// <summary>How many requests the tool may leave out, because they were open at its end.</summary>
    public int OpenMax { get; init; } = 4;

    /// <summary>Requests of the target's log that the tool counts; null for all.</summary>
    public Func<ScriptedRequest, bool>? Counted { get; init; }

    /// <summary>Whether the tool calls a request failed; null if the target's mood says it.</summary>
    public Func<ScriptedRequest, bool>? Failed { get; init; }

    /// <summary>What else must hold for the result and the target's log.</summary>
    public Func<NumbersJson, IReadOnlyCollection<ScriptedRequest>, bool>? Holds { get; init; }

    public bool IsFailed(ScriptedRequest request) => Failed?.Invoke(request) ?? Target switch
    {
        TargetMood.Failing => request.Number % 2 == 1,
        TargetMood.Silent or TargetMood.Late or TargetMood.Closing or TargetMood.Refusing => true,
        TargetMood.Healthy or TargetMood.Redirecting => false,
    };

    public ScriptedResponse Answer(ScriptedRequest request)
    {
        var answer = Target switch
        {
            TargetMood.Failing when IsFailed(request) => ScriptedResponse.Status(500),
            TargetMood.Redirecting when !IsRedirected(request) =>
                new ScriptedResponse("HTTP/1.1 302 Found\r\nLocation: /moved\r\nContent-Length: 2\r\n\r\nok"),
            TargetMood.Closing => ScriptedResponse.None,
            TargetMood.Healthy or TargetMood.Failing or TargetMood.Silent or TargetMood.Late
                or TargetMood.Refusing or TargetMood.Redirecting => ScriptedResponse.Ok,
        };
        return answer with
        {
            // The delay keeps the load low.
            Delay = Target == TargetMood.Silent
                ? Timeout.InfiniteTimeSpan
                : TimeSpan.FromMilliseconds(Target == TargetMood.Late ? 1100 : 100),
            ClosesAfter = request.Line.EndsWith("/1.0", StringComparison.Ordinal)
                ? TimeSpan.Zero
                : answer.ClosesAfter,
        };
    }

    public static bool IsRedirected(ScriptedRequest request) =>
        request.Line.Contains(" /moved ", StringComparison.Ordinal);

    public string LoadOf(LoadTool tool) => Load ?? (ToolRules.Of(tool).HasVus ? "vus: 2," : "rate: 4,");
}
