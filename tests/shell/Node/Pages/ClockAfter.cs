namespace Hyperscale.Det.Tests.Shell.Node.Pages;

/// <summary>Stands still after the start of <see cref="ShopJob"/>, years before the browser's clock.
/// </summary>
internal sealed class ClockAfter(int seconds) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() =>
        DateTimeOffset.FromUnixTimeMilliseconds(ShopJob.Began.UnixMilliseconds).AddSeconds(seconds);
}
