using System.Diagnostics;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Says on standard error what a command is busy with, so that it does not seem to hang.</summary>
internal static class ProgressLines
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <param name="activity">For example "compiling".</param>
    public static T While<T>(string activity, string details, Func<T> work)
    {
        Console.Error.WriteLine($"{activity} {details}");
        var began = Stopwatch.GetTimestamp();
        using var timer = new Timer(
            _ => Console.Error.WriteLine(
                $"still {activity} after {Stopwatch.GetElapsedTime(began).TotalSeconds:F0} s"),
            state: null, Interval, Interval);
        return work();
    }
}
