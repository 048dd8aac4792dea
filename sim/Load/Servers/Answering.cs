using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Gives a writer the parts of one answer, each at its time.</summary>
internal sealed class Answering(
    Backend backend, TcpSocket socket, WireRequest wire, SiteAnswer answer, IAnswerWriter writer)
{
    /// <summary>The piece that the server does not get to; -1 for the head, null if all goes well.</summary>
    public int? BreaksBefore { get; init; }

    private bool IsStream => answer.Pieces.Count > 1;

    private bool HasBody => wire.Logged!.Request.Method != "HEAD" && answer.Status is not (101 or 204 or 304)
        && (IsStream || answer.Pieces is [{ Bytes.Length: > 0 }]);

    // Without a body, the site's pauses come before the head. A WebSocket keeps them for its messages.
    public void BeginAt(Instant due) => backend.Agenda.At(
        HasBody || answer.Status == 101 ? due : answer.Pieces.Aggregate(due, (at, one) => at + one.After),
        Begin);

    public void Begin()
    {
        if (!GoesOn(-1)) return;
        socket.Traced?.Tell($"the server answers {answer.Status} (stream {wire.Stream})");
        (wire.Logged!.Answer, wire.Status) = (answer, answer.Status);
        writer.Head(answer, IsStream ? null : answer.Pieces.Sum(piece => piece.Bytes.Length), HasBody);
        if (HasBody)
            After(answer.Pieces[0].After + backend.Rng.Between(Duration.Zero, backend.Plan.BodyDelay), 0);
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
        if (piece == answer.Pieces.Count) writer.End();
        else writer.Piece(answer.Pieces[piece].Bytes, isLast: !IsStream);
        if (wire.End is not null) socket.Down.Flush();
        else if (piece + 1 < answer.Pieces.Count) After(answer.Pieces[piece + 1].After, piece + 1);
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
