using System.Diagnostics;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Clients;

/// <summary>Plays the users: sends the planned requests, watches accepted jobs until they end, and after the
/// faults makes sure that every job ends.</summary>
public sealed class ClientDriver
{
    private const int ListLimit = 1000;

    private static readonly Duration AskAgain = Duration.FromSeconds(1);

    private readonly World _world;
    private readonly IReadOnlyList<SimHost> _hosts;
    private readonly SortedMap<long, OpenRequest> _open = [];
    private readonly AcceptedJob?[] _jobOf;
    private readonly SortedMap<JobId, AcceptedJob> _jobs = [];
    private readonly SortedMap<NodeId, LoadStopRun> _loadStops = [];
    private long _lastRequest;
    private bool _isSettling;

    // Sent submissions with a key, by operation number: answered ones and open ones.
    private readonly SortedKeys<int> _settled = [];
    private readonly SortedKeys<int> _unsettled = [];

    // Submissions whose files are on their way, by operation number, with who sends them.
    private readonly SortedMap<int, SimHost> _sending = [];

    public ClientDriver(World world, IReadOnlyList<SimHost> hosts)
    {
        (_world, _hosts) = (world, hosts);
        _jobOf = new AcceptedJob?[world.Plan.Operations.Count];
        for (var i = 0; i < world.Plan.Operations.Count; i++) Schedule(world.Plan.Operations[i], i);
    }

    /// <summary>Jobs whose acceptance a client has seen.</summary>
    public IReadOnlyDictionary<JobId, AcceptedJob> Accepted => _jobs;

    /// <summary>Open requests of running clients.</summary>
    public int OpenCount => _open.Count;

    /// <summary>Whether every accepted job has ended and all gates agree.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Jobs that were still open in the last list after the faults.</summary>
    public string Unsettled { get; private set; } = "no list was answered";

    /// <summary>The faults are over. From now on, everything must end.</summary>
    public void Settle()
    {
        _isSettling = true;
        SettleOn();
    }

    /// <summary>Adds an operation about a planned job.</summary>
    internal void Inject(PlannedOperation operation) => Schedule(operation, index: -1);

    /// <summary>Watches a job of an earlier cluster.</summary>
    internal void Adopt(AcceptedJob job) =>
        _jobs[job.Id] = new AcceptedJob(job.Id, job.Spec, _hosts[0], isWatched: true, Instant.Zero);

    /// <summary>Sends a request that the plan cannot know.</summary>
    internal void Ask(ClientRequest request) => Ask(_hosts[0], request, Purpose.Other, operation: -1);

    /// <summary>An operator runs <c>stop-load</c> on the host of a manager or worker.</summary>
    internal void StopLoad(SimHost host) => (_loadStops[host.Id] = new LoadStopRun(_world, host)).Start();

    internal void OnReply(SimHost host, long requestId, ClientResponse response)
    {
        if (requestId == LoadStopRun.RequestId)
        {
            _loadStops[host.Id].OnAnswer(response);
            return;
        }

        if (!_open.Remove(requestId, out var open))
        {
            _world.Checks.OnStrayReply(host, requestId, response);
            return;
        }

        _world.Checks.OnAnswer(host, open.Request, response, open.AskedAt);
        Mark(response);
        switch (open.Purpose)
        {
            case Purpose.Submit:
                if (response is ClientResponse.Accepted accepted) OnAccepted(open, accepted.Job);
                if (IsFinal(response)) SettledKey(open.Operation);
                break;
            case Purpose.Continued:
                open.Then!(response);
                break;
            case Purpose.Watch:
                OnWatched(open, response);
                break;
            case Purpose.FinalList:
                OnFinalList(response);
                break;
            case Purpose.Other:
                if (_isSettling && response is ClientResponse.Unavailable) UndrainAgain(host, open.Request);
                break;
            default:
                throw new UnreachableException($"unhandled {open.Purpose}");
        }
    }

    internal void OnHostEnded(SimHost host)
    {
        var lost = _open.Where(entry => entry.Value.Host == host).Select(entry => entry.Key).ToList();
        foreach (var id in lost) _open.Remove(id);
        foreach (var job in _jobs.Values)
            if (job.Host == host) job.IsBeingWatched = false;
        foreach (var (operation, sender) in _sending.ToList())
            if (sender == host) _sending.Remove(operation);
        if (lost.Count > 0) _world.Coverage.Sometimes(Probe.ClientCrashedWithRequestOpen);
    }

    /// <summary>A client restarted and watches its jobs again.</summary>
    internal void OnHostStarted(SimHost host)
    {
        foreach (var job in _jobs.Values.ToList())
            if (job.Host == host && job.IsWatched) Watch(job);
        foreach (var operation in _unsettled.ToList())
            if (_hosts[_world.Plan.Operations[operation].Client] == host) SubmitAgain(operation);
    }

    private void Submit(SimHost host, PlannedJob job, int operation)
    {
        var files = job.Contents().ConvertAll(content => (PlannedFile.RefOf("", content).Id, content));
        if (files.Count == 0) SubmitNow(host, job, operation);
        else if (host.IsRunning && _sending.TryAdd(operation, host)) Send(file: 0, offset: 0);

        // Sends the files from this piece on, and then submits the job.
        void Send(int file, long offset)
        {
            if (!_sending.TryGetValue(operation, out var sender) || sender != host) return;
            if (file == files.Count)
            {
                _sending.Remove(operation);
                SubmitNow(host, job, operation);
                return;
            }

            var piece = files[file].content.AsMemory((int)offset);
            var request = new ClientRequest.KeepFile(
                files[file].Id, offset, piece[..Math.Min(FileLimits.PieceBytes, piece.Length)]);
            Ask(host, request, Purpose.Continued, operation, response =>
            {
                if (response is ClientResponse.FileHeld { IsKept: true }) Send(file + 1, 0);
                else if (response is ClientResponse.FileHeld held) Send(file, held.Bytes);
                else Later(_world.Now + AskAgain, $"send files of {operation}", () => Send(file, 0));
            });
        }
    }

    private void SubmitNow(SimHost host, PlannedJob job, int operation)
    {
        var planned = (PlannedOperation.Submit)_world.Plan.Operations[operation];
        IdempotencyKey? given = IdempotencyKey.TryParse(planned.Key, out var parsed) ? parsed : null;
        // Only a command with the user's key marks its job. Other clients may get a cached answer.
        var spec = given is null || operation % 2 == 0
            ? job.ToSpec()
            : job.ToSpec() with { Submitter = $"command-{operation}", Baseline = job.Only };
        var request = new ClientRequest.SubmitJob(spec, given)
        {
            Owner = job.Owner,
            IsAnonymous = job.IsAnonymous,
        };
        if (given is null && planned.AsksGate) host = ChooseGate(operation);
        var isAsked = Ask(host, request, Purpose.Submit, operation);
        if (!isAsked || given is null || _settled.Contains(operation)) return;
        if (_world.Plan.Operations[operation].PartOf != FaultFamily.Abandon) _unsettled.Add(operation);
        else _world.Coverage.Sometimes(Probe.ExcusedKeyAbandoned);
    }

    private SimHost ChooseGate(int operation)
    {
        var gates = _world.Hosts.Where(host => host.Place.Role == NodeRole.Gate).ToList();
        return gates[operation % gates.Count];
    }

    /// <summary>A client that stored its keys repeats its submissions until it gets an answer.</summary>
    private void SubmitAgain(int operation)
    {
        if (_open.Values.Any(open => open.Purpose == Purpose.Submit && open.Operation == operation)) return;
        var submit = (PlannedOperation.Submit)_world.Plan.Operations[operation];
        Submit(_hosts[submit.Client], submit.Job, operation);
    }

    private void Schedule(PlannedOperation operation, int index) =>
        Later(Instant.Zero + operation.At, $"operation {index}", () => OnOperationDue(operation, index));

    private void OnOperationDue(PlannedOperation operation, int index)
    {
        if (IsSettled) return;
        var host = _hosts[operation.Client];
        var lastBefore = _lastRequest;
        switch (operation)
        {
            case PlannedOperation.Submit submit:
                Submit(host, submit.Job, index);
                break;
            case PlannedOperation.Repeat repeat:
                var first = (PlannedOperation.Submit)_world.Plan.Operations[repeat.JobOf];
                Submit(host, repeat.IsOther ? first.Job.Other : first.Job, repeat.JobOf);
                break;
            case PlannedOperation.Cancel cancel when _jobOf[cancel.JobOf] is { } job:
                var request = new ClientRequest.CancelJob(job.Id) { By = cancel.Team };
                Ask(host, request with { OnlyOwner = cancel.Team }, Purpose.Other, index);
                break;
            case PlannedOperation.Get get when _jobOf[get.JobOf] is { } job:
                Ask(host, job.RequestFor(get.Asks), Purpose.Other, index);
                break;
            case PlannedOperation.CancelAll all:
                new MassCancelRun(_world, all, AskAndGoOn).Step(new MassCancelInput.Tick());
                break;
            case PlannedOperation.Replace all:
                new ReplacementRun(_world, all, AskAndGoOn).Ask();
                break;
            case PlannedOperation.Drain drain:
                var order = new DrainOrder(_world.HostOf(drain.Node).Id, drain.IsDraining);
                Ask(host, new ClientRequest.GetCluster(false) { Drain = order }, Purpose.Other, index);
                break;
            case PlannedOperation.Dismiss dismiss:
                var dismissal = new ClientRequest.GetCluster(false) { Dismissed = dismiss.Datacenter };
                Ask(host, dismissal, Purpose.Other, index);
                break;
            case PlannedOperation.Cancel or PlannedOperation.Get:
                break;
            case PlannedOperation.ClusterStatus:
                Ask(host, new ClientRequest.GetCluster(LocalOnly: false), Purpose.Other, index);
                break;
            case PlannedOperation.List list:
                Ask(host, new ClientRequest.ListJobs(list.Limit, list.LocalOnly), Purpose.Other, index);
                break;
            default:
                throw new UnreachableException($"unhandled {operation}");
        }

        if (operation.PartOf is { } family && _lastRequest > lastBefore) _world.Coverage.Fired(family);

        void AskAndGoOn(ClientRequest asked, Action<ClientResponse> then) =>
            Ask(host, asked, Purpose.Continued, operation: -1, then);
    }

    private void OnAccepted(OpenRequest open, JobId id)
    {
        var submit = (PlannedOperation.Submit)_world.Plan.Operations[open.Operation];
        var spec = ((ClientRequest.SubmitJob)open.Request).Spec;
        if (_jobs.ContainsKey(id)) return;
        var job = new AcceptedJob(id, spec, _hosts[submit.Client], submit.Watches, _world.Now);
        _jobOf[open.Operation] = job;
        _jobs[id] = job;
        if (submit.Watches || _isSettling) Watch(job);
    }

    private void OnWatched(OpenRequest open, ClientResponse response)
    {
        if (!_jobs.TryGetValue(((ClientRequest.WatchJob)open.Request).Job, out var job)) return;
        job.IsBeingWatched = false;
        if (response is ClientResponse.Status { Job: var status })
        {
            job.Revision = status.Revision;
            if (status.IsTerminal)
            {
                job.Ended ??= status;
                job.EndedAt = Instant.Sooner(job.EndedAt, _world.Now);
                return;
            }

            Watch(job);
            return;
        }

        // The job ended unseen and is gone. Checkers have judged whether it may be.
        if (response is ClientResponse.NotFound || _world.IsDestroyed(job.Id))
            _jobs.Remove(job.Id);
        else Later(_world.Now + AskAgain, $"watch {job.Id}", () => Watch(job));
    }

    private void Watch(AcceptedJob job)
    {
        if (job.IsBeingWatched || job.Ended is not null) return;
        // A full client answers at once, which ends the watch.
        job.IsBeingWatched = job.Host.IsRunning;
        Ask(job.Host, new ClientRequest.WatchJob(job.Id, job.Revision), Purpose.Watch, operation: -1);
    }

    /// <summary>A full client can refuse the order, and an operator would not leave the node drained.
    /// </summary>
    private void UndrainAgain(SimHost host, ClientRequest request)
    {
        if (request is not ClientRequest.GetCluster { Drain: { IsDraining: false, Node: var node } }) return;

        var place = _world.HostOf(node.Name).Place;
        _world.Faults.Hits.AddOutage(place, place, _world.Now);
        Later(_world.Now + (AskAgain / 3), "undrain", () => Ask(host, request, Purpose.Other, operation: -1));
    }

    private void SettleOn()
    {
        if (IsSettled) return;
        // A request may be answered at once, and the answer may add a job.
        foreach (var job in _jobs.Values.ToList()) Watch(job);
        foreach (var operation in _unsettled.ToList()) SettleKey(operation);
        if (_unsettled.Count == 0 && _jobs.Values.All(job => job.Ended is not null))
            _world.Faults.EndLasting();
        if (_jobs.Values.All(job => job.Ended is not null)
            && _open.Values.All(open => open.Purpose != Purpose.FinalList))
        {
            Ask(_hosts[0], new ClientRequest.ListJobs(ListLimit, LocalOnly: false), Purpose.FinalList, -1);
        }

        Later(_world.Now + AskAgain, "settle", SettleOn);
    }

    /// <summary>A job that fits nowhere is never accepted, and its key is never settled.</summary>
    private void SettleKey(int operation)
    {
        var submit = (PlannedOperation.Submit)_world.Plan.Operations[operation];
        if (_world.Plan.Topology.Fits(submit.Job.ToSpec())) SubmitAgain(operation);
        else if (_unsettled.Remove(operation)) _world.Coverage.Sometimes(Probe.ExcusedKeyFitsNowhere);
    }

    private void OnFinalList(ClientResponse response)
    {
        if (response is not ClientResponse.Jobs { Missing.Count: 0 } jobs)
        {
            var missing = response is ClientResponse.Jobs part ? string.Join(", ", part.Missing) : "";
            Unsettled = $"the last list was {response}, without {missing}";
            return;
        }

        var open = jobs.List
            .Where(job => job.State is not (JobState.Completed or JobState.Failed or JobState.Cancelled))
            .ToList();
        Unsettled = $"the last list showed {open.Count} open jobs: {string.Join(", ", open.Take(5))}";
        if (_unsettled.Count > 0) Unsettled += $"; {_unsettled.Count} keys have no final answer";
        IsSettled = open.Count == 0 && _unsettled.Count == 0 && _open.Count == 0 && _sending.Count == 0
            && _jobs.Values.All(job => job.Ended is not null)
            && _world.Processes.RunningCount == 0
            && _world.Plan.Operations.OfType<PlannedOperation.Submit>()
                .All(one => Instant.Zero + one.At < _world.Now);
    }

    private bool Ask(
        SimHost host,
        ClientRequest request,
        Purpose purpose,
        int operation,
        Action<ClientResponse>? then = null)
    {
        if (!host.IsRunning) return false;
        var id = ++_lastRequest;
        _open.Add(id, new OpenRequest(host, request, purpose, operation, _world.Now) { Then = then });
        _world.Checks.OnAsked(host, id, request);
        host.Post(new NodeInput.ClientRequested(id, request));
        return true;
    }

    private void SettledKey(int operation)
    {
        _unsettled.Remove(operation);
        _settled.Add(operation);
    }

    private static bool IsFinal(ClientResponse response) => response is ClientResponse.Accepted
        or ClientResponse.Rejected or ClientResponse.KeyReused or ClientResponse.KeyExpired
        or ClientResponse.Invalid;

    private void Mark(ClientResponse response)
    {
        if (response is ClientResponse.Unavailable) _world.Coverage.Sometimes(Probe.UnavailableToClient);
    }

    private void Later(Instant at, string name, Action then) =>
        _world.Scheduler.At(at, new PlainEvent(SimEvent.World, Rng.HashText(name) >> 4, name, then));

    private enum Purpose : byte { Submit, Continued, Watch, FinalList, Other }

    private sealed record OpenRequest(
        SimHost Host, ClientRequest Request, Purpose Purpose, int Operation, Instant AskedAt)
    {
        /// <summary>What follows from the answer.</summary>
        public Action<ClientResponse>? Then { get; init; }
    }
}
