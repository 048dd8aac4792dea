using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>Carries out the faults of paths. A path without faults never gets here.</summary>
public sealed partial class SimNetwork
{
    private static readonly Duration DropNoticeMin = Duration.FromMilliseconds(20);

    /// <summary>Begins or ends a fault.</summary>
    public void Hamper(PlannedFault.OfPaths fault, bool isOn)
    {
        var paths = fault.From.SelectMany(_ => fault.To, (from, to) => PathOf(PlaceOf(from), PlaceOf(to)));
        foreach (var path in paths)
        {
            List<PlannedFault.OfPaths> faults = [.. path.Faults ?? []];
            if (isOn) faults.Add(fault);
            else faults.Remove(fault);
            path.Faults = faults.Count > 0 ? faults : null;
        }
    }

    /// <summary>As in the shell, the sender learns of all drops at once, when its queue has moved.</summary>
    private bool FitsShortQueue(SimLink link)
    {
        var path = link.Path;
        var full = path.Faults!.OfType<PlannedFault.ShortQueue>()
            .FirstOrDefault(queue => link.Held >= queue.MessagesMax);
        if (full is null) return true;
        _coverage.Fired(full.Family);
        if (link.HasDropped) return false;
        link.HasDropped = true;
        var lastArrival = link.Sending?.DirectionFrom(path.From).LastArrival ?? Instant.Zero;
        var moved = Instant.Later(lastArrival, _scheduler.Now + DropNoticeMin);
        _scheduler.At(moved, new PlainEvent(path.From, (ulong)path.To, "a full queue has moved", () =>
        {
            link.HasDropped = false;
            link.ReportLoss();
        }));
        return false;
    }

    /// <summary>Delays or replays a message; false if it is lost. A datagram has no connection.</summary>
    private bool PassesFaults(InFlight item, Connection? connection, ref Instant arrival)
    {
        var (path, now) = (item.Path, _scheduler.Now);
        var leaves = now;
        foreach (var fault in path.Faults!)
        {
            var end = Instant.Sooner(Instant.Zero + fault.Until, _faultsEnd);
            switch (fault)
            {
                case PlannedFault.LargeLoss loss when item.Bytes.Length > loss.BytesMax:
                    _coverage.Fired(fault.Family);
                    return false;
                case PlannedFault.Clog:
                    _coverage.Fired(fault.Family);
                    leaves = Instant.Later(leaves, end);
                    break;
                case PlannedFault.NarrowPath narrow:
                    _coverage.Fired(fault.Family);
                    var takes = Duration.FromSeconds(item.Bytes.Length) / narrow.BytesPerSecond;
                    path.BusyUntil = Instant.Sooner(Instant.Later(path.BusyUntil, now) + takes, end);
                    leaves = Instant.Later(leaves, path.BusyUntil);
                    break;
                case PlannedFault.Replay replay:
                    Replay(replay, item, connection, arrival + replay.After);
                    break;
                default:
                    break;
            }
        }

        arrival += leaves - now;
        return true;
    }

    /// <summary>A datagram reaches any later process. A stream reaches only the one that it was
    /// for.</summary>
    private void Replay(PlannedFault.Replay replay, InFlight item, Connection? connection, Instant at)
    {
        var path = item.Path;
        var life = _ends.Life(path.From);
        var name = $"message {item.Number} from {path.From} is replayed";
        _scheduler.At(at, new PlainEvent(path.To, item.Bytes.Checksum, name, () =>
        {
            if (_isHealed || path.Blocks > 0 || !_ends.IsListening(path.To)) return;
            if (connection is not null && !Reaches(connection, item)) return;
            _coverage.Fired(replay.Family);
            if (life != _ends.Life(path.From)) _coverage.Sometimes(Probe.ReplayOfEndedProcess);
            OnDatagramArrival(item);
        }));
    }
}
