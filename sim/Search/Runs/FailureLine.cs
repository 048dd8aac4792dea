namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>The command that reproduces a failed run.</summary>
public static class FailureLine
{
    private const string Replay = "hyperscale-sim replay ";

    public static string Of(ulong seed, string profile, string? mutant) =>
        mutant is null
            ? $"{Replay}--seed {seed} --profile {profile}"
            : $"{Replay}--seed {seed} --profile {profile} --mutant {mutant}";

    /// <summary>The command that shrinks what this one repeats; null for a schedule of Coyote.</summary>
    public static string? ToShrink(string replay) => replay.StartsWith(Replay, StringComparison.Ordinal)
        ? $"hyperscale-sim shrink {replay[Replay.Length..]}"
        : null;
}
