using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Does on the network what one <see cref="IRequester"/> asks for, and tells it how that ends.
/// </summary>
internal sealed partial class UserAgent(LoadLoop loop, IRequester first, Visitor visitor) : IStreamListener
{
    private readonly StepExchange _exchange = new(loop.Host, first, visitor.Cookies);
    private IRequester _requester = first;

    public LoadUser User => _requester.User;

    public Visitor Visitor { get; private set; } = visitor;

    /// <summary>Of the request under way, or the last one.</summary>
    public RequestTiming Timing { get; } = new();

    private StepRequest Step => loop.Requests[_requester.Step];

    /// <summary>An agent for parallel requests serves one after another, of any user.</summary>
    public void Serve(ParallelRequest request, Visitor of)
    {
        (_requester, Visitor) = (request, of);
        _exchange.Serve(request, of.Cookies);
    }

    public void Perform(in LoadEffect effect)
    {
        switch (effect.Action)
        {
            case LoadAction.Send or LoadAction.SendAsNewVisitor:
                if (effect.Action == LoadAction.SendAsNewVisitor) _exchange.BeginVisit();
                if (TryBegin(out var fault)) Send();
                else _requester.OnUnsendable(fault, new Instant(loop.Now));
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
    public void RecordTiming() => _requester.OnTimed(Timing, Visitor.IsOpen);

    /// <summary>A request was answered in full.</summary>
    /// <param name="bytes">Of the body.</param>
    public void OnResponse(int status, long bytes, long latency, long now)
    {
        var response = new Response(status, bytes, new Duration(latency), new Instant(now));
        if (_exchange.TakeResponse(status)) _requester.OnRedirected(response);
        else if (Step.WebSocket is not null) User.OnHandshake(response, FaultOfHandshake(status));
        else _requester.OnResponse(response, _exchange.View(response, out var faults), faults, Timing);
        _exchange.NotePage();
        loop.Perform();
        // While the user thinks, others need the memory.
        _exchange.Capture.Clear();
    }

    /// <summary>A request got no response.</summary>
    public void OnFailed(string error, long now)
    {
        _requester.OnFailed(error, Timing, new Instant(now));
        loop.Perform();
    }

    /// <summary>A request got no response in time.</summary>
    /// <param name="waited">In nanoseconds.</param>
    public void OnTimedOut(long waited, long now)
    {
        _requester.OnTimedOut(new Duration(waited), Timing, new Instant(now));
        loop.Perform();
    }

    /// <summary>A limit of this machine kept a request from being sent.</summary>
    public void OnRefused(string limit) => _requester.OnRefused(limit, new Instant(loop.Now));

    /// <summary>The load was stopped in the middle of a request.</summary>
    /// <param name="wasSent">Whether any of it may have left.</param>
    public void OnStopped(bool wasSent) => _requester.OnStopped(wasSent, Timing);

    void IStreamListener.OnEvent() => User.OnEvent(Timing, Timing.LastByte);

    bool IStreamListener.IsAwaited(in ResponseView one) => User.IsAwaited(one);

    private bool TryBegin(out string fault) => _requester is AssetRequest asset
        ? _exchange.TryBegin(Step, asset, loop.AgentOf(User)._exchange, out fault)
        : _exchange.TryBegin(Step, out fault);

    private void Send()
    {
        var (request, origin) = (_exchange.Expect(this), _exchange.To.Origin);
        if ((request.IsHandshake ? NewWebSocket(origin) : Visitor.Take(origin, this)) is not { } connection)
        {
            _requester.OnUnsendable("too many different hosts", new Instant(loop.Now));
            return;
        }

        // To write the request took time, which is no latency.
        var now = loop.Now;
        request.ConnectedSince = User.ConnectedSince(new Instant(now)).Nanoseconds;
        connection.Send(request, now);
    }

    private SeenRequest WithBytes(ShownRequest shown)
    {
        var seen = shown.Seen;
        if (shown.MessageValues is { } values) seen = seen with { Messages = TextsOf(seen.Step, values) };
        if (!shown.WasWritten) return seen;
        return _exchange.WithBytes(seen with { Phases = Timing.Phases() }, loop.ShowsAll);
    }
}
