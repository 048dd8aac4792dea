using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>Combines the answers of several gates.</summary>
/// <param name="request">What it answers.</param>
/// <param name="asked">The other gates.</param>
[Fingerprinted]
internal abstract partial class Gather(Asked request, IEnumerable<NodeId> asked)
{
    private readonly SortedKeys<NodeId> _open = [.. asked];
    private readonly SortedKeys<NodeId> _missing = [];

    public Asked Request => request;

    /// <summary>Whether no further answer is awaited.</summary>
    public virtual bool IsComplete => _open.Count == 0;

    /// <summary>Whether asking again cannot improve the answer.</summary>
    public abstract bool IsFinal { get; }

    public abstract ClientResponse Result { get; }

    /// <summary>Gates that did not send their part.</summary>
    protected IReadOnlyCollection<NodeId> Missing => _missing;

    public void Take(NodeId gate, ClientResponse response)
    {
        if (_open.Remove(gate) && !TryAdd(response)) _missing.Add(gate);
    }

    /// <summary>Stops waiting for a gate. True if it was the last one that the answer waited for.</summary>
    public bool Miss(NodeId gate)
    {
        if (IsComplete) return false;
        if (_open.Remove(gate)) _missing.Add(gate);
        return IsComplete;
    }

    /// <summary>Adds another gate's part; false if the answer has the wrong type or may be
    /// incomplete.</summary>
    protected abstract bool TryAdd(ClientResponse response);
}

/// <summary>Collects the state of all gates and of their replicas.</summary>
/// <param name="request">What it answers.</param>
/// <param name="own">What this gate knows.</param>
/// <param name="asked">The other gates.</param>
[Fingerprinted]
internal sealed partial class ClusterGather(
    Asked request, ClientResponse.Cluster own, IEnumerable<NodeId> asked) : Gather(request, asked)
{
    private readonly SortedMap<NodeId, GateReplicas> _gates = new() { [own.Gates[0].Gate] = own.Gates[0] };
    private readonly List<DrainingNode> _draining = [.. own.Draining];
    private readonly List<NodeReport> _nodes = [.. own.Nodes];
    private readonly List<string> _findings = [.. own.Findings];

    public override bool IsFinal => true;

    public override ClientResponse Result =>
        new ClientResponse.Cluster([.. _gates.Values], [.. Missing.Select(gate => gate.Name)])
        {
            Draining = [.. _draining.OrderBy(node => node.Node)],
            Nodes = [.. _nodes],
            Findings = [.. _findings.Distinct()],
        };

    protected override bool TryAdd(ClientResponse response)
    {
        if (response is not ClientResponse.Cluster cluster) return false;
        foreach (var gate in cluster.Gates)
        {
            _gates[gate.Gate] = gate;
            var place = _nodes.FindIndex(node => node.Node == gate.Gate);
            var report = cluster.Nodes.FirstOrDefault(node => node.Node == gate.Gate);
            if (place >= 0 && report is not null) _nodes[place] = report;
        }

        _findings.AddRange(cluster.Findings);
        // Of managers and workers this gate has heard itself.
        _draining.AddRange(cluster.Draining.Where(node => _gates.ContainsKey(node.Node)
            && _draining.All(known => known.Node != node.Node)));
        return true;
    }
}

/// <summary>Collects where each gate would send a job.</summary>
[Fingerprinted]
internal sealed partial class RouteGather(Asked request, ClientResponse.Routed own, IEnumerable<NodeId> asked)
    : Gather(request, asked)
{
    private readonly SortedMap<string, GateChoice> _others = [];

    public override bool IsFinal => true;

    public override ClientResponse Result => own with { Choices = [.. own.Choices, .. _others.Values] };

    protected override bool TryAdd(ClientResponse response)
    {
        if (response is not ClientResponse.Routed { Choices: [var choice] }) return false;
        _others[choice.Gate] = choice;
        return true;
    }
}

/// <summary>Collects the jobs of all gates.</summary>
/// <param name="request">What the list answers.</param>
/// <param name="own">What this gate knows.</param>
/// <param name="asked">The other gates.</param>
/// <param name="part">What each gate is asked.</param>
/// <param name="groups">How many ledger groups the list must cover; 0 for any number.</param>
[Fingerprinted]
internal sealed partial class ListGather(
    Asked request, ClientResponse.Jobs own, IEnumerable<NodeId> asked, ClientRequest.ListJobs part,
    int groups)
    : Gather(request, asked)
{
    private readonly SortedKeys<int> _led = [.. own.Led];

    // While a group changes its leader, two gates may report the same job. An ended state wins.
    private readonly SortedMap<JobId, JobSummary> _jobs = ById(own.List);
    private readonly List<string> _doubts = [.. own.Doubts];
    private WallTime? _unsearchedUntil = own.UnsearchedUntil;

    public override bool IsComplete => base.IsComplete || HasAllOpenJobs;

    /// <summary>Whether every ledger group has a leader in the list, or a gate does not answer.</summary>
    public override bool IsFinal => Missing.Count > 0 || _led.Count >= groups || IsUrgent;

    public override ClientResponse Result
    {
        get
        {
            List<JobSummary> list =
            [
                .. _jobs.Values.Where(job => part.Filter?.Matches(job) ?? true)
                    .OrderByDescending(job => job.Submitted).ThenByDescending(job => job.Id).Take(part.Limit),
            ];
            var isFullOfNewer = list.Count == part.Limit && list[^1].Submitted > _unsearchedUntil;
            var silent = HasAllOpenJobs ? [] : Missing.Select(gate => gate.Name);
            return new ClientResponse.Jobs(list, [.. silent, .. MissingGroups])
            {
                Led = groups == 0 ? [.. _led] : [],
                UnsearchedUntil = isFullOfNewer ? null : _unsearchedUntil,
                Doubts = [.. _doubts.Distinct()],
            };
        }
    }

    // A stop of all jobs must not wait for a gate that leads nothing, and it asks again by itself.
    private bool IsUrgent => part.Filter is { IsOpen: true };

    private bool HasAllOpenJobs => IsUrgent && groups > 0 && _led.Count >= groups;

    private IEnumerable<string> MissingGroups =>
        ListGaps.NameGroups([.. Enumerable.Range(0, groups).Where(group => !_led.Contains(group))]);

    protected override bool TryAdd(ClientResponse response)
    {
        if (response is not ClientResponse.Jobs jobs) return false;
        _led.UnionWith(jobs.Led);
        _doubts.AddRange(jobs.Doubts);
        foreach (var job in jobs.List)
            if (!_jobs.TryGetValue(job.Id, out var known) || !known.IsTerminal) _jobs[job.Id] = job;
        if (_unsearchedUntil is null || jobs.UnsearchedUntil > _unsearchedUntil)
            _unsearchedUntil = jobs.UnsearchedUntil;
        return true;
    }

    private static SortedMap<JobId, JobSummary> ById(IEnumerable<JobSummary> jobs)
    {
        var byId = new SortedMap<JobId, JobSummary>();
        foreach (var job in jobs) byId.Add(job.Id, job);
        return byId;
    }
}
