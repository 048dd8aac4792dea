using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Where a workflow stands after an attempt has failed or was handed over, or its part has
/// moved.</summary>
/// <param name="FromSeconds">Where in its load the next attempt begins; 0 if it starts again.</param>
/// <param name="Started">When that attempt started; null while it waits.</param>
/// <param name="Text">The same in words, or what it waits for.</param>
public sealed record RetryJson(decimal FromSeconds, WallTime? Started, string Text)
{
    /// <summary>Null for a first attempt.</summary>
    /// <param name="moved">Where its slot began; null if that was the start of the load.</param>
    public static RetryJson? Of(WorkflowProgress? progress, MovedWorkflow? moved = null)
    {
        if (progress?.RetriedFrom is null && moved is not { IsDone: false, Requests: > 0 }) return null;
        var from = (progress?.RetriedFrom ?? Duration.Zero) + (moved?.Start.Place ?? Duration.Zero);
        return new RetryJson(
            from.Milliseconds / 1000m,
            progress?.Phase is WorkflowPhase.Running or WorkflowPhase.Ended ? progress.Started : null,
            progress?.Reason ?? "");
    }
}
