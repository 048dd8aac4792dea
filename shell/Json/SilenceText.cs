using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Json;

/// <summary>Says that a datacenter is silent, and until when load may run there. Null if there is nothing to
/// say.</summary>
internal static class SilenceText
{
    public static string? Of(SlotStatus slot, JobState state) =>
        Of(slot.Datacenter, slot.SilentFor?.Milliseconds / 1000, slot.LoadUntil, state);

    public static string? Of(SlotJson slot, JobState state) =>
        Of(slot.Datacenter, slot.SilentSeconds, slot.LoadUntil, state);

    private static string? Of(string datacenter, long? seconds, WallTime? until, JobState state)
    {
        if (seconds is null && until is null) return null;
        var silence = seconds is { } known
            ? $"{datacenter} has been silent for {Duration.FromSeconds(known)}"
            : $"{datacenter} has not confirmed the stop";
        if (until is not { } end) return $"{silence}; its load has ended by itself";
        var advice = state is JobState.Accepted or JobState.Running
            ? ""
            : ". It stops as soon as a gate reaches it";
        return $"{silence}; load may still run there until {WallTimeConverter.Text(end)}{advice}";
    }
}
