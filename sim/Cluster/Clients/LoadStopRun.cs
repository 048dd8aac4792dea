using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Clients;

/// <summary>One <c>stop-load</c> on a host. As the command does, it asks until nothing is left, or gives up.
/// </summary>
internal sealed class LoadStopRun(World world, SimHost host)
{
    /// <summary>Clients number their requests from 1.</summary>
    public const long RequestId = -1;

    private static readonly Duration Interval = Duration.FromMilliseconds(200);
    private static readonly Duration Within = Duration.FromSeconds(20);

    private readonly Instant _startedAt = world.Now;
    private readonly int _life = host.Life;

    public void Start()
    {
        world.Coverage.Fired(FaultFamily.StopLoad);
        Ask();
    }

    public void OnAnswer(ClientResponse answer)
    {
        var rest = LoadStop.RestIn(answer);
        if (rest == "" || world.Now >= _startedAt + Within)
            world.Checks.OnLoadStopped(host, _startedAt, rest);
        else
            world.Scheduler.After(Interval, new PlainEvent(host.Place.Index, 4, "stop-load asks again", Ask));
    }

    private void Ask()
    {
        if (host.Life == _life)
            host.Post(new NodeInput.ClientRequested(RequestId, LoadStop.RequestFor(host.Id)));
    }
}
