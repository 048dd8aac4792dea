using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Keeps a view going while no status comes, as when a job waits or a gate is lost.</summary>
internal static class StatusTicks
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <param name="show">Gets each status, and null if only time has passed.</param>
    /// <returns>The last status.</returns>
    public static async Task<StatusJson> FollowAsync(
        IAsyncEnumerable<StatusJson> statuses, TimeProvider time, Action<StatusJson?> show)
    {
        StatusJson last = null!;
        await using var source = statuses.GetAsyncEnumerator();
        var next = source.MoveNextAsync().AsTask();
        while (true)
        {
            if (await Task.WhenAny(next, Task.Delay(Period, time)) != next)
            {
                show(null);
                continue;
            }

            if (!await next) return last;
            show(last = source.Current);
            next = source.MoveNextAsync().AsTask();
        }
    }
}
