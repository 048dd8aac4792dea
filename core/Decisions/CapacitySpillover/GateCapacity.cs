using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Knows the free cores of all datacenters, and tells the other gates which of them it has given
/// away (AD-43).</summary>
/// <param name="isAlone">Whether the cluster has no other gate.</param>
[Fingerprinted]
public sealed partial class GateCapacity(CapacityConfig config, bool isAlone)
    : IMachine<CapacityInput, CapacityEffect, CapacityVerdict>
{
    /// <summary>How soon the other gates are told of a change.</summary>
    private static readonly Duration DebitInterval = Duration.FromMilliseconds(500);

    private readonly DatacenterCapacityAggregator _cores = new(config);
    private NodeId _self;
    private long _incarnation;
    private long _toldRevision;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <inheritdoc cref="DatacenterCapacityAggregator.View"/>
    public DatacenterCapacity View(DatacenterName name, ICoreDemand job, Instant now) =>
        _cores.View(name, job, DatacenterHealth.Healthy, now);

    /// <inheritdoc cref="DatacenterCapacityAggregator.DebitedIn"/>
    public long DebitedIn(DatacenterName datacenter, Instant now) => _cores.DebitedIn(datacenter, now);

    /// <summary>Whether a waiting slot may move to idle cores. If the job prefers only the first datacenter,
    /// the shorter wait must be worth it.</summary>
    /// <param name="wait">Time waited so far plus the expected wait.</param>
    public bool MayLeave(SpilloverPlace from, SpilloverPlace to, Duration wait)
    {
        if (!from.IsPreferred || to.IsPreferred) return true;
        // Only cores and distance count here; the list of eligible datacenters has judged health.
        return SpilloverEvaluator.Evaluate(config, Describe(from, wait), [Describe(to, Duration.Zero)])
            .ShouldSpill;

        static SpilloverCandidate Describe(SpilloverPlace place, Duration wait) => new(
            new(place.Name.Text, 0, 0, new(wait), 1, DatacenterHealth.Healthy, null, IsFresh: true),
            place.RttMs);
    }

    public CapacityVerdict Step(CapacityInput input, Instant now, Outbox<CapacityEffect> outbox)
    {
        var verdict = CapacityVerdict.Accepted;
        switch (input)
        {
            case CapacityInput.Started started: (_self, _incarnation) = started; break;
            case CapacityInput.Reported reported: verdict = _cores.Accept(reported.Report, now); break;
            case CapacityInput.Dispatched(var job, var slot, var datacenter, var manager, var cores):
                _cores.Dispatched(job, slot, datacenter, manager, cores, now);
                break;
            case CapacityInput.Reserved(var job, var slot, HasCores: true):
                _cores.Admitted(job, slot, now);
                break;
            case CapacityInput.Reserved waiting: _cores.Queued(waiting.Job, waiting.Slot); break;
            case CapacityInput.Released released: _cores.TakeBack(released.Job, released.Slot); break;
            case CapacityInput.DebitsHeard heard:
                return _cores.Merge(heard.Debits, now) ? CapacityVerdict.Accepted : CapacityVerdict.Stale;
            case CapacityInput.Tick when now < NextDeadline: return verdict;
            case CapacityInput.Tick or CapacityInput.Gossiping: TellDebits(now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        if (!isAlone && _cores.DebitRevision != _toldRevision)
            NextDeadline = Instant.Sooner(NextDeadline, now + DebitInterval);
        return verdict;
    }

    public void CheckInvariants()
    {
        _cores.CheckInvariants();
        Invariant.Holds(_toldRevision <= _cores.DebitRevision);
    }

    private void TellDebits(Instant now, Outbox<CapacityEffect> outbox)
    {
        var debits = _cores.Debits(_self, _incarnation, now);
        (NextDeadline, _toldRevision) = (Instant.Never, debits.Revision);
        outbox.Emit(new CapacityEffect(debits));
    }
}

/// <summary>A datacenter as one job sees it.</summary>
public readonly record struct SpilloverPlace(DatacenterName Name, bool IsPreferred, double RttMs);
