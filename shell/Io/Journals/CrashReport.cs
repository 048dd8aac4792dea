using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Journals;

/// <summary>What a node leaves when an internal error stops it. It has no text of any job.</summary>
/// <param name="Job">The job that the node was driving; null if the error arose elsewhere.</param>
internal sealed record CrashReport(
    string Version, string Node, DateTimeOffset Time, string Error, string? Job, IReadOnlyList<string> Stack,
    IReadOnlyList<string> LastSteps)
{
    /// <summary>When the node started again; null until then.</summary>
    public DateTimeOffset? Restarted { get; init; }

    public static CrashReport Create(
        string version, NodeId node, DateTimeOffset time, Exception error, IReadOnlyList<string> steps)
    {
        var stack = (error.StackTrace ?? "").Split('\n', StringSplitOptions.TrimEntries);
        // Only an assertion's message is surely ours. Any other may quote a job, with its passwords.
        var detail = error is InvariantViolationException ? error.Message : FindMethod(stack);
        return new(
            version, node.Name, time, $"{error.GetType().Name} in {detail}",
            JobScope.FindJob(error)?.ToString(), stack, steps);
    }

    public NodeCrash ToCrash(DateTimeOffset now)
    {
        var age = (long)(now - (Restarted ?? now)).TotalMilliseconds;
        return new(
            JobId.TryParse(Job ?? "", out var job) ? job : null, Error,
            Duration.FromMilliseconds(Math.Clamp(age, 0, NodeCrash.Term.Milliseconds)));
    }

    private static string FindMethod(string[] stack) =>
        Array.Find(stack, frame => frame.Contains(" Hyperscale.", StringComparison.Ordinal)) is { } ours
            ? string.Join('.', ours.Split('(')[0].Split('.').TakeLast(2))
            : "a library";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(CrashReport))]
internal sealed partial class CrashJson : JsonSerializerContext;
