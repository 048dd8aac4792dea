using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol;

/// <summary>A client's request to any gate.</summary>
[Encoded(typeof(RequestKind))]
public abstract partial record ClientRequest
{
    private ClientRequest() { }

    internal static void Write(FieldWriter writer, ClientRequest request)
    {
        var kind = KindOf(request);
        writer.Packed((ulong)kind);
        WriteFields(writer, kind, request);
    }

    internal static ClientRequest? Read(ref FieldReader reader)
    {
        var kind = reader.Leading("kind of request");
        var request = ReadFields(ref reader, (RequestKind)kind);
        if (request is null) reader.Fail($"request of unknown kind {kind}");
        return request;
    }

    /// <param name="Key">The idempotency key. Submitting again with the same key returns the same job.
    /// Without a key, the first node that gets the submission draws one.</param>
    public sealed record SubmitJob(
        [Field(1, Codec = typeof(JobFields))] JobSpec Spec,
        [Field(2)] IdempotencyKey? Key = null) : ClientRequest
    {
        /// <summary>The name of the submitter's token; null without one. Each name has its own keys.
        /// </summary>
        [Field(3, Max = JobLimits.NameLengthMax)]
        public string? Owner { get; init; }

        /// <summary>Whether the gate that was asked serves everybody, without a token.</summary>
        [Field(4)]
        public bool IsAnonymous { get; init; }
    }

    public sealed record GetJob([Field(1)] JobId Job) : ClientRequest
    {
        /// <summary>Ends the job's hold first. If the answer still has it as held, ask again.</summary>
        [Field(2)]
        public bool Resumes { get; init; }
    }

    /// <summary>Like <see cref="GetJob"/>, with explanations.</summary>
    public sealed record ExplainJob([Field(1)] JobId Job) : ClientRequest;

    /// <summary>Answers when the job's revision differs from <paramref name="AfterRevision"/>, or after the
    /// gate's watch deadline.</summary>
    public sealed record WatchJob(
        [Field(1)] JobId Job,
        [Field(2, Min = long.MinValue)] long AfterRevision) : ClientRequest;

    /// <summary>Lists jobs, newest first: of all ledger groups, or with <paramref name="LocalOnly"/> only of
    /// those that the asked gate leads.</summary>
    public sealed record ListJobs(
        [Field(1, Max = ProtocolLimits.JobsListMax, IsClipped = true)] int Limit,
        [Field(2)] bool LocalOnly) : ClientRequest
    {
        /// <summary>Null for all jobs. The limit counts the jobs that match.</summary>
        [Field(3)]
        public JobFilter? Filter { get; init; }
    }

    public sealed record CancelJob([Field(1)] JobId Job) : ClientRequest
    {
        /// <inheritdoc cref="JobStatus.CancelledBy"/>
        [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)]
        public string? By { get; init; }

        /// <summary>The name of a token that may cancel only its own jobs; null for any other caller. The
        /// gate that is asked checks it, and never forwards it.</summary>
        [Field(3, Max = JobLimits.NameLengthMax)]
        public string? OnlyOwner { get; init; }
    }

    /// <summary>Asks where a job would be sent. Submits nothing.</summary>
    /// <param name="CoresRequired">Needed at once, in each datacenter.</param>
    public sealed record PreviewRoute(
        [Field(1)] DatacenterChoice Datacenters,
        [Field(2, Min = 1, Max = ProtocolLimits.DatacenterCoresMax)] int CoresRequired) : ClientRequest
    {
        /// <summary>Whether the job has latency targets.</summary>
        [Field(3)]
        public bool HasSlo { get; init; }

        /// <summary>The whole job. With it, the answer is that of a submission, and all gates are asked.
        /// </summary>
        [Field(4, Codec = typeof(JobFields))]
        public JobSpec? Spec { get; init; }

        /// <summary>Whether only the asked gate answers.</summary>
        [Field(5)]
        public bool LocalOnly { get; init; }

        /// <inheritdoc cref="SubmitJob.Owner"/>
        [Field(6, Max = JobLimits.NameLengthMax)]
        public string? Owner { get; init; }
    }

    /// <summary>Asks for the replicas of every gate, or with <paramref name="LocalOnly"/> only of the asked
    /// one.</summary>
    public sealed record GetCluster([Field(1)] bool LocalOnly) : ClientRequest
    {
        /// <summary>Carried out before the cluster is looked at; null for none.</summary>
        [Field(2)]
        public DrainOrder? Drain { get; init; }

        /// <summary>The datacenter whose <see cref="EarlierHosts"/> an operator has shut down; null for none.
        /// </summary>
        [Field(3, Max = JobLimits.NameLengthMax)]
        public string? Dismissed { get; init; }
    }

    /// <summary>Brings a piece of a file for a later job. The last piece is answered once most gates have the
    /// file on disk.</summary>
    public sealed record KeepFile(
        [Field(1)] FileId File,
        [Field(2, Max = FileLimits.BytesMax)] long Offset,
        [Field(3, Max = FileLimits.PieceBytes)] ReadOnlyMemory<byte> Piece) : ClientRequest
    {
        internal void AfterRead(ref FieldReader reader)
        {
            if (File.IsArchive) reader.Fail("file is an archive file; only files of jobs are allowed");
        }
    }

    /// <summary>Asks whether most gates have a file.</summary>
    public sealed record FindFile([Field(1, Max = 64)] string Sha256) : ClientRequest
    {
        internal void AfterRead(ref FieldReader reader) => FileId.CheckSha256(ref reader, Sha256);
    }
}

[Encoded(typeof(ResponseKind))]
public abstract partial record ClientResponse
{
    private ClientResponse() { }

    internal static void Write(FieldWriter writer, ClientResponse response)
    {
        var kind = KindOf(response);
        writer.Packed((ulong)kind);
        WriteFields(writer, kind, response);
    }

    internal static ClientResponse? Read(ref FieldReader reader)
    {
        var kind = reader.Leading("kind of response");
        var response = ReadFields(ref reader, (ResponseKind)kind);
        if (response is null) reader.Fail($"response of unknown kind {kind}");
        return response;
    }

    /// <summary>The job is committed, and a datacenter has reserved its slot.</summary>
    /// <param name="WasDuplicate">An earlier submission with the same key made the job.</param>
    /// <param name="IsDeduplicated">The submission had a key, so it is safe to repeat.</param>
    public sealed record Accepted(
        [Field(1)] JobId Job,
        [Field(2)] bool WasDuplicate = false,
        [Field(3)] bool IsDeduplicated = false) : ClientResponse
    {
        /// <summary>The job of the earlier submission; null for the first.</summary>
        public JobId? OriginalJob => WasDuplicate ? Job : null;

        /// <summary>Values that were lowered or changed.</summary>
        [Field(4, CountMax = JobLimits.NotesMax, IsClipped = true)]
        public IReadOnlyList<JobNote> Notes { get; init; } = [];

        /// <summary>For a duplicate: the <see cref="JobSpec.Submitter"/> of the job.</summary>
        [Field(5, Max = JobLimits.NameLengthMax)]
        public string? Submitter { get; init; }

        /// <summary>A command that asks again after a lost response has made the job itself.</summary>
        public Accepted For(JobSpec submitted) =>
            Submitter is not null && Submitter == submitted.Submitter
                ? this with { WasDuplicate = false }
                : this;
    }

    /// <summary>An earlier submission with the same key has no answer yet.</summary>
    public sealed record Pending(
        [Field(1, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)] Duration RetryAfter)
        : ClientResponse;

    /// <summary>The key was used for another submission; nothing was done.</summary>
    /// <param name="Job">The other submission's job, if it has one.</param>
    public sealed record KeyReused(
        [Field(1)] JobId? Job,
        [Field(2)] PayloadFingerprint Stored,
        [Field(3)] PayloadFingerprint Given) : ClientResponse;

    /// <summary>The key was used before, and its answer has expired; nothing was done.</summary>
    /// <param name="Job">The job in the expired answer, if it is still known.</param>
    public sealed record KeyExpired([Field(1)] JobId? Job) : ClientResponse;

    /// <summary>The submission is invalid for good, and its key cannot be used again.</summary>
    /// <param name="WasDuplicate">An earlier submission with the same key was rejected.</param>
    public sealed record Rejected(
        [Field(1, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason,
        [Field(2)] bool WasDuplicate) : ClientResponse;

    public sealed record Status([Field(1, Codec = typeof(JobFields))] JobStatus Job) : ClientResponse;

    public sealed record Explained([Field(1)] JobExplanation Job) : ClientResponse;

    public sealed record Routed([Field(1)] RoutingReport Report) : ClientResponse
    {
        /// <summary>The asked gate comes first. Empty unless the question had the whole job.</summary>
        [Field(2, CountMax = ProtocolLimits.GatesMax)]
        public IReadOnlyList<GateChoice> Choices { get; init; } = [];

        [Field(3, CountMax = DecisionNote.StoredMax)]
        public IReadOnlyList<DecisionNote> Notes { get; init; } = [];
    }

    /// <param name="Missing">Gates that did not answer in time, and ledger groups without a leader. Their
    /// jobs may be missing in the list.</param>
    public sealed partial record Jobs(
        [Field(1, CountMax = ProtocolLimits.JobsListMax, IsClipped = true)] IReadOnlyList<JobSummary> List,
        [Field(2, CountMax = ProtocolLimits.GatesMax, Max = NodeId.LengthMax)] IReadOnlyList<string> Missing)
        : ClientResponse
    {
        /// <summary>The ledger groups that the answering gate leads. The list has all jobs of
        /// these.</summary>
        [Field(3, CountMax = ProtocolLimits.GroupsMax, Max = ProtocolLimits.GroupsMax - 1)]
        public IReadOnlyList<int> Led { get; init; } = [];

        /// <summary>Some jobs that had ended by then are too old to be searched, and may be missing in a
        /// filtered list. Null if the list lacks none.</summary>
        [Field(5, Max = JobLimits.WallTimeMax)]
        public WallTime? UnsearchedUntil { get; init; }

        /// <summary>Why load may run that a list of open jobs lacks.</summary>
        [Field(6, CountMax = JobLimits.DatacentersMax, Max = NodeReport.NoteLengthMax, IsClipped = true)]
        public IReadOnlyList<string> Doubts { get; init; } = [];
    }

    /// <summary>The state of each gate. The states may be from slightly different times.</summary>
    /// <param name="Missing">Gates that did not answer in time.</param>
    public sealed record Cluster(
        [Field(1, CountMax = ProtocolLimits.GatesMax)] IReadOnlyList<GateReplicas> Gates,
        [Field(2, CountMax = ProtocolLimits.GatesMax, Max = NodeId.LengthMax)] IReadOnlyList<string> Missing)
        : ClientResponse
    {
        /// <summary>The nodes that drain, as far as the answering gate knows.</summary>
        [Field(3, CountMax = DrainingNode.CountMax, IsClipped = true)]
        public IReadOnlyList<DrainingNode> Draining { get; init; } = [];

        /// <summary>The gates, managers and workers. Asked only about itself, a gate lists only
        /// itself.</summary>
        [Field(4, CountMax = NodeReport.CountMax, IsClipped = true)]
        public IReadOnlyList<NodeReport> Nodes { get; init; } = [];

        /// <summary>Problems of jobs and their files, which belong to no single node.</summary>
        [Field(5, CountMax = JobLimits.DatacentersMax, Max = NodeReport.NoteLengthMax, IsClipped = true)]
        public IReadOnlyList<string> Findings { get; init; } = [];
    }

    /// <summary>The cancellation is committed, or the job had already ended.</summary>
    public sealed record CancelAccepted([Field(1, Codec = typeof(JobFields))] JobStatus Job) : ClientResponse;

    /// <summary>The job belongs to somebody else; nothing was done.</summary>
    /// <param name="Name">The request's <see cref="ClientRequest.CancelJob.OnlyOwner"/>.</param>
    public sealed record NotOwner([Field(1, Max = JobLimits.NameLengthMax)] string Name) : ClientResponse;

    /// <summary>The request is invalid; repeating it does not help.</summary>
    public sealed record Invalid(
        [Field(1, CountMax = JobLimits.FaultsMax, IsClipped = true)] IReadOnlyList<JobFault> Faults)
        : ClientResponse;

    public sealed record NotFound([Field(1)] JobId Job) : ClientResponse;

    /// <summary>Nothing was done. The same request may succeed later.</summary>
    public sealed record Unavailable(
        [Field(1, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason,
        [Field(2, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)] Duration RetryAfter)
        : ClientResponse;

    /// <param name="Bytes">How much of the file the gate has. The next piece begins there.</param>
    /// <param name="IsKept">Whether most gates have the whole file on disk.</param>
    public sealed record FileHeld(
        [Field(1, Max = FileLimits.BytesMax)] long Bytes,
        [Field(2)] bool IsKept) : ClientResponse;

    /// <summary>The request was sent but not answered. It may or may not have been carried out.</summary>
    public sealed record OutcomeUnknown(
        [Field(1, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : ClientResponse;
}
