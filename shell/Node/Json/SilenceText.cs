using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Says that a datacenter is silent, and until when load may run there. Null if there is nothing to
/// say.</summary>
/// <remarks>It changes with the time and the gate, so it is no part of a report.</remarks>
internal static class SilenceText
{
    public static string? Of(string datacenter, long? seconds, WallTime? until, JobState state)
    {
        if (seconds is null && until is null) return null;
        var silence = seconds is { } known
            ? $"{datacenter} has been silent for {Duration.FromSeconds(known)}"
            : $"{datacenter} has not confirmed the stop";
        if (until is not { } end) return $"{silence}; its load has ended by itself";
        // A datacenter that answers has only not confirmed it yet.
        var advice = state is JobState.Accepted or JobState.Running || seconds is null
            ? ""
            : ". It stops as soon as a gate reaches it";
        var time = TimeFormat.TryParse("yyyy-MM-ddTHH:mm:ss.SSSZ")!.Of(end);
        return $"{silence}; load may still run there until {time}{advice}";
    }
}
