using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>What <c>try</c>, <c>run</c> and <c>dev</c> do less well without Linux's own calls.</summary>
internal static class PlatformDifferences
{
    public static string Name => Os.IsNative ? PlatformSetting.Native : PlatformSetting.Portable;

    public static IReadOnlyList<string> All() => Os.IsNative ? [] :
    [
        .. OperatingSystem.IsLinux()
            ? []
            : (string[])["the gates, managers and workers of a real cluster need Linux"],
        "the load generator sends fewer requests a second, and a busy machine adds to its latencies",
        $"timers can be {Os.Sockets.TimerSlack / 1_000_000} ms late, so requests at a rate leave in small "
            + "bursts",
        "TLS resumes no session: every new connection has a full handshake",
        "TLS is the system's own, which lacks version 1.3 on macOS and Windows 10",
        "guards measure the load generator or the command itself, not what a command starts",
        "guards cannot slow a workload down: one that stays above its CPU budget is killed",
        "nobody watches the memory of the whole machine",
        "a stopped command is killed at once, so a load tool loses the results that it has not written",
        "lines of a command's output and of its error output can overtake each other",
        .. OperatingSystem.IsWindows()
            ? []
            : (string[])["a background process that a command leaves behind may not be found; "
                + "end it yourself"],
        "load tools write their results to a temporary file, which grows until they end",
        "after a power failure, 'dev --data' may have lost its newest jobs",
    ];
}
