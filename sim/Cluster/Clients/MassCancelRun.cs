using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Clients;

/// <summary>Runs a <see cref="MassCancel"/>, as a gate's HTTP API does.</summary>
/// <param name="ask">Sends a request, and gives its answer to the action.</param>
public sealed class MassCancelRun(
    World world, PlannedOperation.CancelAll order, Action<ClientRequest, Action<ClientResponse>> ask)
{
    public const string Operator = "operator";

    private readonly MassCancel _machine =
        new(new JobFilter(Owner: order.Owner) { Target = order.Target }, Operator, world.Now);

    private Instant _timerAt = Instant.Never;

    public PlannedOperation.CancelAll Order => order;

    public MassCancelReport Report => _machine.Report;

    internal void Step(MassCancelInput input)
    {
        if (_machine.Phase == MassCancelPhase.Done) return;
        var requests = new Outbox<ClientRequest>();
        if (_machine.Step(input, world.Now, requests) == MassCancelPhase.Done) world.Checks.OnStopped(this);
        _machine.CheckInvariants();
        foreach (var request in requests)
            ask(request, response => Step(new MassCancelInput.Answered(request, response)));
        var due = _machine.NextDeadline;
        if (due == Instant.Never || due == _timerAt) return;
        _timerAt = due;
        world.Scheduler.At(
            due, new PlainEvent(SimEvent.World, 3, "a stop goes on", () => Step(new MassCancelInput.Tick())));
    }
}
