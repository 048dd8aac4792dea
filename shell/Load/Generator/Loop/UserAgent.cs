using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Does on the network what one <see cref="LoadUser"/> asks for, and tells it how that ends.
/// </summary>
internal sealed partial class UserAgent(LoadLoop loop, LoadUser user) : IStreamListener
{
    private readonly StepExchange _exchange = new(loop.Host, user);
    private readonly List<LoadConnection> _connections = new(1);

    public int Number => user.Number;

    /// <summary>Of the request under way, or the last one.</summary>
    public RequestTiming Timing { get; } = new();

    private StepRequest Step => loop.Requests[user.Step];

    public void Perform(in LoadEffect effect)
    {
        switch (effect.Action)
        {
            case LoadAction.Send or LoadAction.SendAsNewVisitor:
                if (effect.Action == LoadAction.SendAsNewVisitor) _exchange.BeginVisit();
                if (_exchange.TryBegin(Step, out var fault)) Send();
                else user.OnUnsendable(fault, new Instant(loop.Now));
                break;
            case LoadAction.Follow:
                _exchange.Follow();
                Send();
                break;
            case LoadAction.Talk: Talk(); break;
            case LoadAction.CloseWebSocket: CloseWebSocket(); break;
            case LoadAction.Show: loop.Show(WithBytes(effect.Shown!), effect.Shown!.After); break;
            default: throw new System.Diagnostics.UnreachableException($"unhandled {effect.Action}");
        }
    }

    /// <summary>Counts its <see cref="Timing"/>, just before it is told how the request ended.</summary>
    public void RecordTiming()
    {
        var isOpen = false;
        foreach (var connection in _connections) isOpen = isOpen || connection.IsOpen;
        user.OnTimed(Timing, isOpen);
    }

    /// <summary>A request was answered in full.</summary>
    /// <param name="bytes">Of the body.</param>
    public void OnResponse(int status, long bytes, long latency, long now)
    {
        var response = new Response(status, bytes, new Duration(latency), new Instant(now));
        if (_exchange.TakeResponse(status)) user.OnRedirected(response);
        else if (Step.WebSocket is not null) user.OnHandshake(response, FaultOfHandshake(status));
        else user.OnResponse(response, _exchange.View(response, out var faults), faults, Timing);
        loop.Perform();
        // While the user thinks, others need the memory.
        _exchange.Capture.Clear();
    }

    /// <summary>A request got no response.</summary>
    public void OnFailed(string error, long now)
    {
        user.OnFailed(error, Timing, new Instant(now));
        loop.Perform();
    }

    /// <summary>A request got no response in time.</summary>
    /// <param name="waited">In nanoseconds.</param>
    public void OnTimedOut(long waited, long now)
    {
        user.OnTimedOut(new Duration(waited), Timing, new Instant(now));
        loop.Perform();
    }

    /// <summary>A limit of this machine kept a request from being sent.</summary>
    public void OnRefused(string limit) => user.OnRefused(limit, new Instant(loop.Now));

    /// <summary>The load was stopped in the middle of a request.</summary>
    /// <param name="wasSent">Whether any of it may have left.</param>
    public void OnStopped(bool wasSent) => user.OnStopped(wasSent, Timing);

    void IStreamListener.OnEvent() => user.OnEvent(Timing, Timing.LastByte);

    bool IStreamListener.IsAwaited(in ResponseView one) => user.IsAwaited(one);

    private void Send()
    {
        var (request, origin) = (_exchange.Expect(this), _exchange.To.Origin);
        if ((request.IsHandshake ? NewWebSocket(origin) : ConnectionTo(origin)) is not { } connection)
        {
            user.OnUnsendable("too many different hosts", new Instant(loop.Now));
            return;
        }

        // To write the request took time, which is no latency.
        var now = loop.Now;
        request.ConnectedSince = user.ConnectedSince(new Instant(now)).Nanoseconds;
        connection.Send(request, now);
    }

    private LoadConnection? ConnectionTo(Origin origin)
    {
        foreach (var known in _connections)
            if (known.Origin == origin) return known;
        var oldest = _connections.Count == WorkflowLimits.ServersOfUserMax ? _connections[0] : null;
        if (loop.AddConnection(origin, this, loop.Http2Options, oldest) is not { } connection) return null;
        if (oldest is not null) _connections.RemoveAt(0);
        _connections.Add(connection);
        return connection;
    }

    private SeenRequest WithBytes(ShownRequest shown)
    {
        var seen = shown.Seen;
        if (shown.MessageValues is { } values) seen = seen with { Messages = TextsOf(seen.Step, values) };
        if (!shown.WasWritten) return seen;
        return _exchange.WithBytes(seen with { Phases = Timing.Phases() }, loop.ShowsAll);
    }
}
