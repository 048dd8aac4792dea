using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A retry waits for a random time up to a limit that doubles from 1 s to 60 s.</summary>
public sealed class Backoff() : Checker("backoff", CheckerViews.Sent | CheckerViews.Received)
{
    // Of so many waits, the mean share of their limits is this low in one run of a million.
    private const int WaitsMin = 12;
    private const double ShareMin = 0.13;

    // Time to commit the attempt's end.
    private static readonly Duration Slack = Duration.FromSeconds(1);

    private readonly SortedMap<AttemptKey, Instant> _failed = [];
    private readonly SortedKeys<AttemptKey> _asked = [];
    private readonly List<double> _shares = [];

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.AttemptFinished { Attempt: var failed, Outcome.State: AttemptState.Failed })
            _failed.TryAdd(failed with { Attempt = failed.Attempt + 1 }, World.Now);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.RetryAsked { Attempt: var next } || !_asked.Add(next)) return;
        if (!_failed.TryGetValue(next, out var failed)) return;
        var limit = Duration.FromSeconds(Math.Min(60, 1L << Math.Min(6, next.Attempt - 2)));
        var wait = World.Now - failed;
        var harm = Harm.Nodes | Harm.Settings | Harm.Clocks;
        var calm = FindCalmStart(harm, failed, Scope.WayTo(host.Place.Datacenter));
        Require(World.Now <= calm + limit + Slack,
            $"{host.Id} asks for {next} after {wait}; {limit} are the limit");
        if (calm == failed) _shares.Add((double)wait.Nanoseconds / limit.Nanoseconds);
    }

    public override void OnEnd() => Require(_shares.Count < WaitsMin || _shares.Average() >= ShareMin,
        $"{_shares.Count} retries waited for {_shares.Average():P0} of their limits; half is usual");
}
