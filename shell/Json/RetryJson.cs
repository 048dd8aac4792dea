using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Json;

/// <summary>Where a workflow stands after an attempt has failed or was handed over.</summary>
/// <param name="FromSeconds">Where in its load the next attempt begins; 0 if it starts again.</param>
/// <param name="Started">When that attempt started; null while it waits.</param>
/// <param name="Text">The same in words, or what it waits for.</param>
public sealed record RetryJson(decimal FromSeconds, WallTime? Started, string Text)
{
    /// <summary>Null for a first attempt.</summary>
    public static RetryJson? Of(WorkflowProgress? progress) => progress is { RetriedFrom: { } from }
        ? new RetryJson(
            from.Milliseconds / 1000m,
            progress.Phase is WorkflowPhase.Running or WorkflowPhase.Ended ? progress.Started : null,
            progress.Reason)
        : null;
}
