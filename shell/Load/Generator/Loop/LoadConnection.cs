using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Sends one request after another to a server, and tells its user how each ended.</summary>
/// <remarks>Only the thread of its <see cref="LoadLoop"/> uses it.</remarks>
internal abstract class LoadConnection : IDisposable
{
    protected LoadConnection(Origin origin, UserAgent agent)
    {
        (Origin, Agent) = (origin, agent);
        Waiting = new LinkedListNode<LoadConnection>(this);
    }

    /// <summary>Is told how its request ends. Another one of the same user can take it once it is free.
    /// </summary>
    public UserAgent Agent { get; set; }

    /// <summary>Whether no request is under way.</summary>
    public virtual bool IsFree => Waiting.List is null;

    public Origin Origin { get; }

    /// <summary>Its place among those that wait for a response.</summary>
    public LinkedListNode<LoadConnection> Waiting { get; }

    /// <summary>Whether its next request may need no new connection.</summary>
    public abstract bool IsOpen { get; }

    /// <summary>When the request under way has taken too long.</summary>
    public long Deadline { get; protected set; }

    /// <summary>The deadline without the time that a new connection has waited for the loop.</summary>
    protected abstract long FairDeadline { get; }

    /// <summary>Moves the deadline by the loop's own delay; false if there was none.</summary>
    public bool TryExtend()
    {
        var isShort = Deadline < FairDeadline;
        if (isShort) Deadline = FairDeadline;
        return isShort;
    }

    /// <summary>Sends the next request.</summary>
    public abstract void Send(OutgoingRequest request, long now);

    /// <summary>Ends a request that took too long.</summary>
    public abstract void TimeOut(long now);

    /// <summary>Ends a request that is not waited for any more.</summary>
    public abstract void Stop();

    public abstract void Dispose();
}
