using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <content>How jobs did in datacenters, and the findings from that.</content>
public sealed partial class DatacenterRouting
{
    // For each datacenter.
    private const int LinesMax = 5;

    // Datacenters whose waiting slots may have to leave, until the end of the step.
    private readonly SortedKeys<string> _blamed = [];

    public bool HasFindings => _slo.HasFindings;

    /// <summary>What is known of a datacenter's latencies; null if nothing is, or it is too old.</summary>
    public SloView? SloOf(string datacenter, Instant now) => _slo.ViewOf(datacenter, now);

    /// <summary>The findings that apply to a job in its datacenters, as text.</summary>
    public IReadOnlyList<string> SloLines(
        JobSpec spec, string? owner, IEnumerable<string> datacenters, Instant now)
    {
        if (!HasFindings) return [];
        var workload = RoutingRequests.WorkloadOf(spec, owner);
        return
        [
            .. from datacenter in datacenters
               from finding in _slo.ListFindings(datacenter, workload, now).Take(LinesMax)
               select $"{datacenter}: {finding.Describe("here")}",
        ];
    }

    /// <summary>A datacenter has told how a job did there.</summary>
    /// <param name="work">See <see cref="JobPart.Work"/>.</param>
    public void OnMeasured(
        Message.SlotFinished finished, JobSpec spec, long work, string datacenter, Turn turn)
    {
        if (!_names.ContainsKey(datacenter)) return;
        if (JobParts.Grade(finished, spec, work, datacenter, _config.Slo) is not { } part) return;
        if (Step(new SloInput.Ended(part), turn) == SloVerdict.Accepted && _topology.Gates.Count > 1)
            Tell(new CapacityInput.Gossiping(), turn, told => told with { Parts = [part] });
    }

    /// <summary>This gate sends a job to the datacenter.</summary>
    public void OnChosen(RoutingRequest job, string datacenter, Turn turn)
    {
        var verdict = Step(new SloInput.Chosen(datacenter, job.Workload), turn);
        if (verdict == SloVerdict.Trial && _topology.Gates.Count > 1) TellAll(turn);
    }

    /// <summary>Takes the datacenters that have got a finding in this step.</summary>
    public IReadOnlyList<string> TakeBlamed()
    {
        if (_blamed.Count == 0) return [];
        List<string> blamed = [.. _blamed];
        _blamed.Clear();
        return blamed;
    }

    private void RecordLatencies(Message.ManagerHeartbeat heartbeat, Turn turn)
    {
        if (heartbeat is { IsPrimary: true, Slo: { } slo })
            Step(new SloInput.Reported(heartbeat.Datacenter, slo), turn);
    }

    private SloVerdict Step(SloInput input, Turn turn)
    {
        var effects = new Outbox<SloEffect> { Watcher = turn.Outbox.Watcher };
        var verdict = _slo.Step(input, turn.Now, effects);
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case SloEffect.Tell(var datacenter, var target, var isBlamed):
                    turn.Tell(new TelemetryEvent.TargetJudged(datacenter, target, isBlamed));
                    break;
                case SloEffect.Evacuate(var datacenter):
                    _blamed.Add(datacenter);
                    break;
                default: throw new UnreachableException($"unhandled {effect}");
            }
        }

        return verdict;
    }
}
