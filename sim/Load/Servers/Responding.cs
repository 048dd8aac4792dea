using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Gives a writer the parts of one response, each at its time.</summary>
internal sealed class Responding(
    Backend backend, TcpSocket socket, WireRequest wire, SiteResponse response, IResponseWriter writer)
{
    /// <summary>The piece that the server does not get to; -1 for the head, null if all goes well.</summary>
    public int? BreaksBefore { get; init; }

    private bool IsStream => response.Pieces.Count > 1;

    private bool HasBody =>
        wire.Logged!.Request.Method != "HEAD" && response.Status is not (101 or 204 or 304)
        && (IsStream || response.Pieces is [{ Bytes.Length: > 0 }]);

    // Without a body, the site's pauses come before the head. A WebSocket keeps them for its messages.
    public void BeginAt(Instant due) => backend.Agenda.At(
        HasBody || response.Status == 101 ? due : response.Pieces.Aggregate(due, (at, one) => at + one.After),
        Begin);

    public void Begin()
    {
        if (!GoesOn(-1)) return;
        socket.Traced?.Tell($"the server answers {response.Status} (stream {wire.Stream})");
        (wire.Logged!.Response, wire.Status) = (response, response.Status);
        writer.Head(response, IsStream ? null : response.Pieces.Sum(piece => piece.Bytes.Length), HasBody);
        if (HasBody)
            After(response.Pieces[0].After + backend.Rng.Between(Duration.Zero, backend.Plan.BodyDelay), 0);
        else socket.Down.Flush();
    }

    // What needs no pause leaves together with what was written before.
    private void After(Duration pause, int piece)
    {
        if (pause == Duration.Zero)
        {
            Write(piece);
            return;
        }

        socket.Down.Flush();
        backend.Agenda.After(pause, () => Write(piece));
    }

    private void Write(int piece)
    {
        if (!GoesOn(piece)) return;
        if (piece == response.Pieces.Count) writer.End();
        else writer.Piece(response.Pieces[piece].Bytes, isLast: !IsStream);
        if (wire.End is not null) socket.Down.Flush();
        else if (piece + 1 < response.Pieces.Count) After(response.Pieces[piece + 1].After, piece + 1);
        else After(backend.Plan.EndDelay, piece + 1);
    }

    private bool GoesOn(int piece)
    {
        if (!writer.IsOpen) return false;
        if (piece != BreaksBefore) return true;
        wire.Fate = Fate.Broken;
        writer.Break();
        return false;
    }
}
