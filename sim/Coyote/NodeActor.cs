using Hyperscale.Det.Kernel;
using Microsoft.Coyote.Actors;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>An actor that runs nodes.</summary>
internal abstract class HostActor : Actor
{
    /// <summary>The node that has the turn.</summary>
    protected NodeId Current { get; set; }

    // The report of a broken rule is its text alone. Coyote reports other exceptions with their stack.
    protected override OnExceptionOutcome OnException(Exception ex, string methodName, Event e)
    {
        var isRule = ex is InvariantViolationException or ObservedViolationException;
        Assert(!isRule, "{0}: {1}", Current, ex.Message);
        return OnExceptionOutcome.ThrowException;
    }
}

/// <summary>One node whose every turn Coyote chooses.</summary>
[OnEventDoAction(typeof(WildCardEvent), nameof(Handle))]
internal sealed class NodeActor : HostActor, ITurns
{
    private Cluster _cluster = null!;
    private NodeHost _host = null!;

    int ITurns.Choose(int count) => RandomInteger(count);

    void ITurns.Post(NodeId to, Event e) => SendEvent(_cluster.Actors[to], e);

    protected override Task OnInitializeAsync(Event initialEvent)
    {
        var begun = (NodeEvents.Begun)initialEvent;
        (_cluster, Current) = (begun.Cluster, begun.Id);
        _host = new NodeHost(_cluster, Current, this);
        return Task.CompletedTask;
    }

    private void Handle(Event e)
    {
        _host.Handle(e);
        if (e is NodeEvents.TimePassed passed) SendEvent(passed.Clock, new ClockActor.Next());
    }
}
