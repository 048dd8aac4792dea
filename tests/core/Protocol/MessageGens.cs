using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;
using Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;
using Hyperscale.Det.Tests.Core.Decisions.RouteLearning;
using Hyperscale.Det.Tests.Core.Decisions.SloHealth;
using Hyperscale.Det.Tests.Core.Foundations.Files;
using Hyperscale.Det.Tests.Core.Foundations.Membership;
using Hyperscale.Det.Tests.Core.Foundations.Replication;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Protocol;

/// <summary>Arbitrary messages, all within their bounds: every kind, every request, every response.</summary>
internal static class MessageGens
{
    private static readonly Gen<List<CoreBid>> Bids = Gen.Select(
        Gen.Long[0, 1L << 40], Gen.Int[1, 64], Gen.Int[1, 9],
        (at, cores, workers) => new CoreBid("east", new WallTime(at), cores, workers)).List[0, 3];

    private static readonly Gen<BootId> Boot = Gen.ULong.Select(value => new BootId(value));

    private static readonly Gen<long> Counter = Gen.Long[0, long.MaxValue];

    private static readonly Gen<int> Cores = Gen.Int[0, ProtocolLimits.DatacenterCoresMax];

    private static readonly Gen<Duration> Time =
        Gen.Long[0, ProtocolLimits.SecondsMax * 1_000_000_000].Select(n => new Duration(n));

    public static readonly Gen<NodeId> Node =
        Gen.String[Gen.OneOf(Gen.Char['a', 'z'], Gen.Char['0', '9'], Gen.Char['-', '/']), 1, 64]
            .Select(NodeId.Of);

    private static readonly Gen<DrainingNode> Draining =
        Gen.Select(Node, JobGens.Text, Gen.Bool)
            .Select((node, rest, isNeeded) => new DrainingNode(node, rest) { IsIrreplaceable = isNeeded });

    public static readonly Gen<ClientRequest> Request = Gen.OneOf<ClientRequest>(
        JobGens.JobSpec.Select(spec => new ClientRequest.SubmitJob(spec)),
        Gen.Select(JobGens.JobSpec, KeyGens.Key, (spec, key) => new ClientRequest.SubmitJob(spec, key)),
        JobGens.JobId.Select(job => new ClientRequest.GetJob(job)),
        JobGens.JobId.Select(job => new ClientRequest.ExplainJob(job)),
        Gen.Select(JobGens.JobId, Gen.Long, (job, after) => new ClientRequest.WatchJob(job, after)),
        Gen.Select(
            Gen.Int[0, ProtocolLimits.JobsListMax],
            Gen.Bool,
            Gen.Select(JobGens.Text.Null(), Gen.Enum<JobState>().Nullable(), JobGens.Text.Null())
                .Select((name, state, owner) => new JobFilter(name, state, owner)
                {
                    IsOpen = state is null,
                    Target = owner,
                    After = name is null ? null : new(new(1, 2), name, JobState.Running, "", default),
                }).Null(),
            (limit, local, filter) => new ClientRequest.ListJobs(limit, local) { Filter = filter }),
        Gen.Select(JobGens.JobId, JobGens.Text.Null(), JobGens.Text.Null(), (job, by, owner) =>
            new ClientRequest.CancelJob(job) { By = by, OnlyOwner = owner }),
        Gen.Select(
            Gen.Int[1, JobLimits.DatacentersMax], Gen.Int[1, 4096], JobGens.Text.List[0, 3],
            JobGens.Text.List[0, 3],
            (count, cores, preferred, only) =>
                new ClientRequest.PreviewRoute(new DatacenterChoice(count, preferred, only), cores)),
        Gen.Select(
            Gen.Bool,
            Gen.Select(Node, Gen.Bool, (node, isDraining) => new DrainOrder(node, isDraining)).Null(),
            (local, order) => new ClientRequest.GetCluster(local) { Drain = order }),
        Gen.Select(FileGens.Id, FileGens.Offset, FileGens.Piece, (file, offset, piece) =>
            new ClientRequest.KeepFile(file, offset, piece)),
        FileGens.Id.Select(file => new ClientRequest.FindFile(file.Sha256)));

    private static readonly Gen<ReplicaState> Replica =
        from number in Gen.Int[0, 1023]
        from status in Gen.Enum<VsrStatus>()
        from view in Counter
        from primary in Node
        from flags in Gen.Select(Gen.Bool, Gen.Bool)
        from commit in Counter
        from op in Counter
        from life in Gen.Long[1, long.MaxValue]
        select new ReplicaState(number, status, view, primary, flags.Item1, flags.Item2, commit, op, life);

    public static readonly Gen<ClientResponse> Response = Gen.OneOf<ClientResponse>(
        Gen.Select(
            JobGens.JobId, Gen.Bool, Gen.Bool, JobGens.JobFault.List[0, 3],
            (job, duplicate, key, notes) => new ClientResponse.Accepted(job, duplicate, key)
            {
                Notes = [.. notes.Select(note => new JobNote(note.Path, note.Message))],
            }),
        Time.Select(after => new ClientResponse.Pending(after)),
        Gen.Select(
            Gen.Nullable(JobGens.JobId), KeyGens.Fingerprint, KeyGens.Fingerprint,
            (job, stored, given) => new ClientResponse.KeyReused(job, stored, given)),
        Gen.Nullable(JobGens.JobId).Select(job => new ClientResponse.KeyExpired(job)),
        Gen.Select(JobGens.Reason, Gen.Bool, (why, again) => new ClientResponse.Rejected(why, again)),
        JobGens.JobStatus.Select(job => new ClientResponse.Status(job)),
        JobGens.JobExplanation.Select(job => new ClientResponse.Explained(job)),
        RoutingGens.Report.Select(report => new ClientResponse.Routed(report)),
        Gen.Select(
            JobGens.JobSummary.List[0, 5],
            JobGens.Text.List[0, 3],
            Gen.Int[0, 1023].List[0, 3],
            JobGens.WallTime.Nullable(),
            (list, missing, led, until) => new ClientResponse.Jobs(list, missing)
            {
                Led = led,
                UnsearchedUntil = until,
                Doubts = [.. missing.Skip(1)],
            }),
        Gen.Select(
            Gen.Select(Node, Replica.List[0, 4], (gate, groups) => new GateReplicas(gate, groups)).List[0, 3],
            JobGens.Text.List[0, 3],
            Draining.List[0, 3],
            NodeReportGens.Any.List[0, 3],
            JobGens.Text.List[0, 3],
            (gates, missing, draining, nodes, findings) => new ClientResponse.Cluster(gates, missing)
            {
                Draining = draining,
                Nodes = nodes,
                Findings = findings,
            }),
        JobGens.JobStatus.Select(job => new ClientResponse.CancelAccepted(job)),
        JobGens.JobFault.List[0, 5].Select(faults => new ClientResponse.Invalid(faults)),
        JobGens.JobId.Select(job => new ClientResponse.NotFound(job)),
        JobGens.Text.Select(name => new ClientResponse.NotOwner(name)),
        Gen.Select(JobGens.Reason, Time, (reason, after) => new ClientResponse.Unavailable(reason, after)),
        Gen.Select(FileGens.Offset, Gen.Bool, (bytes, isKept) => new ClientResponse.FileHeld(bytes, isKept)),
        JobGens.Reason.Select(reason => new ClientResponse.OutcomeUnknown(reason)));

    private static readonly Gen<Message> OfClients = Gen.OneOf<Message>(
        Gen.Select(
            Gen.Long,
            Gen.Int[0, ProtocolLimits.HopsMax],
            Request,
            (call, hops, request) => new Message.ClientCall(call, hops, request)),
        Gen.Select(Gen.Long, Response, (call, response) => new Message.ClientAnswer(call, response)));

    private static readonly Gen<Message> OfGates = Gen.OneOf<Message>(
        Gen.Select(
            JobGens.SlotKey,
            Counter,
            JobGens.JobSpec,
            Gen.Nullable(KeyGens.Key),
            JobGens.RetryShare.Null(),
            (slot, fence, spec, key, share) => new Message.ReserveSlot(slot, fence, spec, key, share)),
        Gen.Select(
            JobGens.AttemptKey,
            Counter,
            Gen.Enum<RetryDecision>().Where(decision => decision != RetryDecision.UpToGates),
            Gen.Int[0, JobLimits.RetryBudgetMax],
            (attempt, fence, decision, left) => new Message.RetryAnswered(attempt, fence, decision, left)),
        Gen.Select(JobGens.SlotKey, Counter, Boot, Counter, (slot, fence, boot, question) =>
            new Message.SlotWanted(slot, fence, boot, question) { OthersIn = new Duration(question % 1000) }),
        Gen.Select(JobGens.SlotKey, Counter, (slot, fence) => new Message.StartSlot(slot, fence)),
        Gen.Select(
            JobGens.SlotKey,
            Counter,
            JobGens.Reason,
            Gen.Enum<CancelCause>(),
            (slot, fence, reason, cause) => new Message.CancelSlot(slot, fence, reason) { Cause = cause }),
        Gen.Select(JobGens.SlotKey, Counter, (slot, fence) => new Message.SlotResultCommitted(slot, fence)));

    private static readonly Gen<Message> OfManagers = Gen.OneOf<Message>(
        Gen.Select(JobGens.SlotKey, Time, (slot, wait) => new Message.SlotReserved(slot, wait)),
        Gen.Select(JobGens.SlotKey, JobGens.Reason, (slot, reason) => new Message.SlotRefused(slot, reason)),
        JobGens.SlotKey.Select(slot => new Message.SlotDeferred(slot)),
        JobGens.SlotKey.Select(slot => new Message.SlotStarted(slot)),
        JobGens.AttemptKey.Select(attempt => new Message.RetryAsked(attempt)),
        Gen.Select(JobGens.SlotKey, Boot, Counter, (slot, boot, question) =>
            new Message.SlotHeld(slot, boot, question)),
        Gen.Select(
            JobGens.SlotKey,
            Boot,
            Counter,
            JobGens.Progress,
            Counter,
            (slot, boot, revision, list, view) =>
                new Message.SlotProgressed(slot, boot, revision, list) { View = (view / 2) + 1 }),
        Gen.Select(
            JobGens.SlotKey, JobGens.SlotOutcome, Gen.Int[0, 1_000_000], (slot, outcome, held) =>
                new Message.SlotFinished(slot, outcome) { Held = Duration.FromMilliseconds(held) }),
        Gen.Select(
            JobGens.SlotKey,
            Node,
            Counter,
            (slot, primary, view) => new Message.NotPrimary(slot, primary, view)),
        from name in JobGens.Text
        from boot in Boot
        from version in Counter
        from isPrimary in Gen.Bool
        from view in Counter
        from workers in Gen.Int[0, ProtocolLimits.WorkersMax]
        from total in Cores
        from free in Cores
        from largest in Cores
        from queued in Cores
        from capacity in CapacityGens.Heartbeat.Null()
        from place in NetworkCoordinateTests.Any.Null()
        from rtt in Time.Nullable()
        from resources in ResourceGens.Cluster.Null()
        from slo in SloGens.Datacenter.Null()
        from held in Gen.Select(Gen.Int[1, 100], Gen.Long[0, 1L << 40], (cores, at) =>
            new CoresHeld(cores, new WallTime(at))
            {
                Idle = cores % 2 == 0 ? CoresByWorker.Of([cores, 1]) : null,
                NeededIn = Duration.FromMilliseconds(at % 100_000),
            }).Null()
        from offered in Bids
        from sizes in Gen.Int[0, 60].List[0, 80].Select(CoresByWorker.Of).Null()
        from freeSizes in Gen.Int[0, 3].List[0, 3].Select(CoresByWorker.Of).Null()
        from draining in Draining.List[0, 3]
        from report in NodeReportGens.OfManager.Null()
        select new Message.ManagerHeartbeat(
            name, boot, version, isPrimary, view, workers, total, free, largest, queued)
        {
            Capacity = capacity,
            Coordinate = place,
            Rtt = rtt,
            Resources = resources,
            Slo = slo,
            Held = held,
            Offered = offered,
            Sizes = sizes,
            Free = freeSizes,
            Draining = draining,
            Report = report,
        });

    private static readonly Gen<Message> BetweenTiers = Gen.OneOf<Message>(
        Gen.Select(
            Boot, Counter, NetworkCoordinateTests.Any,
            (boot, version, place) => new Message.HeartbeatEchoed(boot, version, place)),
        Gen.Select(CapacityGens.Debits, Bids, SloGens.Part.List[0, 2], (debits, bids, parts) =>
            new Message.DebitsTold(debits)
            {
                Bids = bids,
                Delays = parts.ConvertAll(part => part.Worst).ConvertAll(one =>
                    new SharedDelay("a", one.From, one.Samples, one.Summary.Age)
                    {
                        IsPenalized = one.Failed > 0,
                    }),
                Parts = parts,
                Findings = parts.ConvertAll(part => new SharedFinding(part)
                {
                    OtherGoodAge = part.IsBad ? part.Length : null,
                    TrialAge = part.Work % 2 == 0 ? part.Age : null,
                    BadTrials = (int)part.Grade,
                }),
            }),
        ResourceGens.AnyView.List[0, 4].Select(views => new Message.ResourcesGossiped(
            [.. views.DistinctBy(view => view.Manager).OrderBy(view => view.Manager)])));

    private static readonly Gen<Message> ToWorkers = Gen.OneOf<Message>(
        Gen.Select(
            JobGens.AttemptKey,
            Counter,
            Boot,
            JobGens.Workflow,
            (attempt, fence, boot, workflow) => new Message.StartAttempt(attempt, fence, boot, workflow)),
        Gen.Select(
            JobGens.AttemptKey,
            Counter,
            JobGens.Reason,
            (attempt, fence, reason) => new Message.StopAttempt(attempt, fence, reason)),
        JobGens.AttemptKey.Select(attempt => new Message.AttemptResultCommitted(attempt)),
        Gen.Select(
            Counter,
            Time,
            Counter,
            JobGens.AttemptKey.Select(attempt => new SlotTerm(attempt.Slot, Duration.FromSeconds(15)))
                .List[0, 2],
            (sequence, term, fence, terms) =>
                new Message.HeartbeatAnswered(sequence, term, fence)
                {
                    Terms = terms,
                }));

    private static readonly Gen<Message> OfWorkers = Gen.OneOf<Message>(
        Gen.Select(
            Boot,
            Counter,
            Gen.Int[1, JobLimits.CoresMax],
            Gen.Select(JobGens.AttemptKey, Gen.Bool, (key, ended) => new AttemptInventory(key, ended))
                .List[0, 5],
            ResourceGens.Report.Null(),
            JobGens.Text.Null(),
            (boot, sequence, cores, list, report, rest) =>
                new Message.WorkerHeartbeat(boot, sequence, cores, list)
                {
                    Resources = report,
                    Draining = rest,
                    Release = rest is null ? null : "1.0.0",
                    Certificate = NodeReportGens.CertificateOf(rest?.Length),
                    Fence = (sequence / 2) + 1,
                }),
        JobGens.AttemptKey.Select(attempt => new Message.AttemptAccepted(attempt)),
        Gen.Select(
            JobGens.AttemptKey,
            JobGens.Reason,
            (attempt, reason) => new Message.AttemptRefused(attempt, reason)),
        Gen.Select(
            JobGens.AttemptKey,
            Counter,
            JobGens.AttemptStats,
            (attempt, revision, stats) => new Message.AttemptProgressed(attempt, revision, stats)
            {
                Origins = OriginsOf(revision),
            }),
        Gen.Select(
            JobGens.AttemptKey,
            JobGens.AttemptOutcome,
            Gen.Long[0, 2],
            (attempt, outcome, count) =>
                new Message.AttemptFinished(attempt, outcome) { Origins = OriginsOf(count) }));

    private static List<StepOrigin> OriginsOf(long number) =>
        [.. new StepOrigin[] { new("GET /", ""), new("pay", "https://shop.test") }.Take((int)(number % 3))];

    private static readonly Gen<Message> OfReplicas = Gen.OneOf<Message>(
        Gen.Select(
            Gen.Int[0, 1023],
            VsrMessageGens.Message,
            (group, message) => new GroupMessage(group, message)).List[0, 4]
            .Select(list => new Message.Replication(list)),
        Gen.Select(Counter, Gen.Bool, Gen.Bool, (sequence, isFull, isDraining) =>
            new Message.ReplicaHeartbeat(sequence)
            {
                Crashes = sequence % 2 == 0 ? [] : [new(new(1, 2), "an error", Duration.FromSeconds(3))],
                IsDiskFull = isFull,
                IsDraining = isDraining,
                Minor = (int)(sequence % 3),
                Lease = new Duration((sequence / 100) + 1),
            }),
        Gen.Select(
            Counter,
            Gen.Select(
                Gen.Int[0, 1023], Counter, Counter, Gen.Bool,
                (group, view, committed, wantsExit) =>
                    new FollowedView(group, view, committed, wantsExit)).List[0, 5],
            Gen.Select(Gen.Int[0, 1023], Counter, (group, op) => new HeldGroup(group, op)).List[0, 3]
                .Select(groups => new Holdings(groups)).Null(),
            (sequence, following, held) =>
                new Message.ReplicaHeartbeatAnswered(sequence, following) { Holdings = held }));

    private static readonly Gen<Message> OfMembers =
        SwimGens.Message.Select(told => (Message)new Message.Membership(told));

    private static readonly Gen<Message> OfFiles =
        FileGens.Message.Select(told => (Message)new Message.OfFile(told));

    public static readonly Gen<Message> Message = Gen.Frequency(
        (5, OfClients), (4, OfGates), (7, OfManagers), (2, BetweenTiers), (4, ToWorkers), (5, OfWorkers),
        (4, OfReplicas), (2, OfMembers), (2, OfFiles));
}
