using Microsoft.Coyote.Actors;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>Its actor may make one event happen, when Coyote's scheduler chooses it.</summary>
internal sealed class Turn(Schedule schedule, Source source) : Event
{
    /// <summary>Returns whether more turns can follow.</summary>
    public bool Take() => schedule.Take(source);
}

/// <summary>An actor of Coyote for one <see cref="Source"/>.</summary>
/// <remarks>It waits inside its handler. An actor that returns loses its thread, and its priority in
/// PCT.</remarks>
internal abstract class SourceActor : Actor
{
    protected override async Task OnInitializeAsync(Event initialEvent)
    {
        var turn = (Turn)initialEvent;
        while (turn.Take()) turn = (Turn)await ReceiveEventAsync(typeof(Turn));
    }
}

/// <summary>Delivers the next message of one connection, or the next datagram between two nodes.</summary>
internal sealed class ConnectionActor : SourceActor;

/// <summary>Finishes the next write of a node, or commits the next entry of a ledger.</summary>
internal sealed class DiskActor : SourceActor;

/// <summary>Lets time pass, and fires the timers that are due.</summary>
internal sealed class TimerActor : SourceActor;

/// <summary>Submits, repeats, uses a key for another job, or cancels.</summary>
internal sealed class ClientActor : SourceActor;

/// <summary>Ends a workload, or changes what it uses.</summary>
internal sealed class WorkloadActor : SourceActor;

/// <summary>Lets the next event of a bounded program happen in the usual order.</summary>
internal sealed class UsualOrderActor : SourceActor;

/// <summary>Makes a node, a leader or a connection fail.</summary>
internal sealed class FailureActor : SourceActor;
