using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Writes one response in the words of its protocol.</summary>
internal interface IResponseWriter
{
    /// <summary>False once the connection or the stream has ended.</summary>
    bool IsOpen { get; }

    /// <param name="length">Of the body; null for a stream.</param>
    void Head(SiteResponse response, int? length, bool hasBody);

    void Piece(byte[] bytes, bool isLast);

    /// <summary>Ends a stream.</summary>
    void End();

    /// <summary>Gives the response up.</summary>
    void Break();
}

/// <summary>What all servers have behind their protocols: the site, its capacity and the log. It decides what
/// a request gets, and when.</summary>
internal sealed class Backend(Internet internet, ServerPlan plan, ISite site, Rng rng)
{
    private readonly ServerQueue _queue = new(plan);

    public ServerPlan Plan => plan;

    public ISite Site => site;

    public Rng Rng => rng;

    public Agenda Agenda => internet.Agenda;

    public FaultTimes Faults => internet.Faults;

    /// <summary>Whether it has answered in place of its site, or not at all.</summary>
    public bool HasFailed { get; private set; }

    public bool DrawRarity() => rng.Chance(plan.RaritiesPerMille, 1000);

    /// <summary>A generator has broken the protocol.</summary>
    public void Complain(TcpSocket socket, string fault)
    {
        socket.Traced?.Tell($"the generator {fault}");
        internet.Log.Violations.Add($"on {socket.Wire}, the generator {fault}");
    }

    /// <summary>Answers a request whose body is too long, before it has that body.</summary>
    public void TakeEarly(TcpSocket socket, WireRequest wire, SiteRequest request, IResponseWriter writer)
    {
        Log(socket, wire, request);
        wire.Logged!.IsAnsweredEarly = true;
        new Responding(this, socket, wire, Own(413), writer).Begin();
    }

    public void Take(TcpSocket socket, WireRequest wire, SiteRequest request, IResponseWriter writer)
    {
        Log(socket, wire, request);
        if (Faults.Has(LoadFaultKind.Hang, socket.Address))
        {
            HasFailed = true;
            return;
        }

        var trouble = plan.Steps.FirstOrDefault(one => one.Step == wire.Step);
        var start = _queue.Admit(Agenda.Now);
        var response = start is null || Faults.Has(LoadFaultKind.Outage, socket.Address) ? Own(503)
            : rng.Chance(trouble?.ErrorsPerMille ?? 0, 1000) ? Own(500)
            : site.Respond(request, Agenda.Now);
        var due = (start ?? Agenda.Now) + DrawLatency() + (trouble?.Extra ?? Duration.Zero);
        if (Faults.Find(LoadFaultKind.Freeze, socket.Address) is { } freeze)
            due = Instant.Later(due, freeze.Until);
        var breaks = Faults.Has(LoadFaultKind.Break, socket.Address) && rng.Chance(1, 2);
        new Responding(this, socket, wire, response, writer)
        {
            BreaksBefore = breaks ? (int)rng.Between(-1, response.Pieces.Count - 1) : null,
        }.BeginAt(due);
    }

    public Duration DrawLatency() => plan.Latency + rng.Between(Duration.Zero, plan.Spread);

    private static void Log(TcpSocket socket, WireRequest wire, SiteRequest request)
    {
        socket.Traced?.Tell($"the server takes {request.Method} {request.Host}{request.Target}");
        wire.Fate = Fate.Taken;
        wire.Logged = new LoggedRequest(wire.Connection.Generator, wire.Sent.At, request);
    }

    private SiteResponse Own(int status)
    {
        HasFailed = true;
        return new SiteResponse(
            status, [("Content-Type", "text/plain")], [new SitePiece(Duration.Zero, [.. "not now"u8])]);
    }
}
