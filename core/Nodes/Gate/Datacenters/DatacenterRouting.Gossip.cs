using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <content>What gates tell each other: the cores that they have given away, and what they have learned. So
/// they route alike, and a gate that restarts gets it all back.</content>
public sealed partial class DatacenterRouting
{
    // In case a message was lost.
    private static readonly Duration RepeatInterval = Duration.FromSeconds(30);

    private Instant _repeatAt = Instant.Never;
    private long _toldLessons;

    /// <summary>When there is something to tell the other gates.</summary>
    public Instant NextDeadline => Instant.Sooner(_capacity.NextDeadline, _repeatAt);

    /// <summary>Takes what another gate tells; false if newer debits of it are known.</summary>
    public bool Merge(Message.DebitsTold told, Turn turn)
    {
        foreach (var delay in told.Delays.Where(one => _names.ContainsKey(one.Datacenter)))
        {
            Step(new RouteInput.DelayHeard(delay), turn.Now);
            CarryOutRouteEffects(turn);
        }

        foreach (var part in told.Parts.Where(one => _names.ContainsKey(one.Datacenter)))
            Step(new SloInput.Ended(part), turn);
        foreach (var finding in told.Findings.Where(one => _names.ContainsKey(one.Part.Datacenter)))
            Step(new SloInput.FindingHeard(finding), turn);
        return Step(new CapacityInput.DebitsHeard(told.Debits), turn.Now) == CapacityVerdict.Accepted;
    }

    /// <summary>Tells the other gates of new debits and delays, and now and then all that it knows.</summary>
    public void FireDue(Turn turn)
    {
        if (_topology.Gates.Count == 1) return;
        if (_repeatAt <= turn.Now) TellAll(turn);
        if (_routes.Lessons != _toldLessons) Tell(new CapacityInput.Gossiping(), turn);
        if (_capacity.NextDeadline <= turn.Now) Tell(new CapacityInput.Tick(), turn);
    }

    /// <summary>A gate has started, or this one is about to stop.</summary>
    public void TellAll(Turn turn)
    {
        _repeatAt = Instant.Never;
        if (!HasLearned(turn.Now)) return;
        var (findings, parts) = (_slo.ShareFindings(turn.Now), _slo.ShareParts(turn.Now));
        Tell(new CapacityInput.Gossiping(), turn, told => told with { Findings = findings, Parts = parts });
    }

    public void SendBids(IReadOnlyList<CoreBid> bids, Turn turn) =>
        Tell(new CapacityInput.Gossiping(), turn, told => told with { Bids = bids });

    /// <summary>A heartbeat has come, so the gate may know something that is worth a repeat.</summary>
    private void RepeatLater(Instant now)
    {
        if (_repeatAt == Instant.Never && _topology.Gates.Count > 1 && HasLearned(now))
            _repeatAt = now + RepeatInterval;
    }

    private bool HasLearned(Instant now) => !_slo.IsEmpty(now) || _routes.Share(now).Any();

    /// <param name="add">Adds what not every letter has.</param>
    private void Tell(
        CapacityInput input, Turn turn, Func<Message.DebitsTold, Message.DebitsTold>? add = null)
    {
        Step(input, turn.Now);
        foreach (var effect in _debits)
        {
            _toldLessons = _routes.Lessons;
            var told = new Message.DebitsTold(effect.Debits)
            {
                Delays = [.. _routes.Share(turn.Now).Take(RoutingReport.DatacentersMax)],
            };
            told = add?.Invoke(told) ?? told;
            foreach (var gate in _topology.Gates.Where(gate => gate != _self)) turn.Send(gate, told);
        }
    }
}
