using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>A scenario as JSON, in the words of the job file: so it has one reader and one writer.</summary>
[JobBlock]
public sealed partial record ScenarioText([JobField] ScenarioValues Values, [JobField] StepLists Steps)
{
    // With its values and with all that steps share written out, it can be longer than the job file.
    internal const int BytesMax = 4 * JobLimits.SpecBytesMax;

    /// <summary>Older nodes get this in place of a scenario that they would refuse or misread. Its file is
    /// missing, so their workers fail the workflow with its name and send nothing.</summary>
    internal static ReadOnlySpan<byte> ForOlderNodes => """
        {"data":{"a":"this job needs a newer release on every node.csv"},"steps":[{"url":"${a.url}"}]}
        """u8;

    // Older nodes take what follows for a comment.
    private static ReadOnlySpan<byte> Comment => "//"u8;

    /// <summary>Whether nodes of protocol 4.2 would find the job's target in a plain text.</summary>
    internal static bool NamesTarget(ReadOnlySpan<byte> text) => text.IndexOf("${TARGET}"u8) >= 0;

    /// <summary>If nodes of protocol 4.5 would misread it, it begins with <see cref="ForOlderNodes"/>, and
    /// that is all that they read.</summary>
    public static byte[] Of(ScenarioSpec scenario)
    {
        var text = new ScenarioText(ScenarioValues.Of(scenario), new StepLists(scenario));
        var json = BlockWriter.ToJson(text);
        return default(ProtocolNeed).With(text).Minor > 5 ? [.. ForOlderNodes, .. Comment, .. json] : json;
    }

    /// <summary>Null, with what is wrong, if nobody of ours wrote it.</summary>
    public static ScenarioSpec? Read(ReadOnlySpan<byte> json, out string fault)
    {
        if (json.StartsWith(ForOlderNodes) && json[ForOlderNodes.Length..].StartsWith(Comment))
            json = json[(ForOlderNodes.Length + Comment.Length)..];
        var faults = new List<JobFault>();
        var findings = new JobFileFindings(faults, []) { IsStored = true };
        using var document = JsonText.Parse(json.ToArray(), out fault);
        if (document is null) return null;
        var target = new TargetPlaceholder(null, findings);
        var fields = new JsonValue(document.RootElement, "$", findings, JobFileShape.Of(Declared)).Fields();
        var scenario = fields?.Find("steps") is { } steps
            ? new ScenarioReader(JobValues.Read(fields, target), target)
                .Read(fields.Find("http"), steps, JobDefaults.RequestTimeout, fields)
            : null;
        if (scenario?.Steps.All(step => step.IsSetup) != false) findings.Unreadable("$.steps", "is missing");
        // The text has the default seed also if the job has none.
        if (!findings.HasFaults)
            return scenario?.Seed == JobDefaults.Seed ? scenario with { RepeatsValues = false } : scenario;
        fault = $"{faults[0].Path} {faults[0].Message}";
        return null;
    }
}
