using Hyperscale.Det.Files;
using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Routing;

namespace Hyperscale.Det.Protocol;

/// <summary>A client's request to any gate.</summary>
public abstract record ClientRequest
{
    private ClientRequest() { }

    /// <param name="Key">The idempotency key. Submitting again with the same key returns the same job.
    /// Without a key, every submission makes a job.</param>
    public sealed record SubmitJob(JobSpec Spec, IdempotencyKey? Key = null) : ClientRequest;

    public sealed record GetJob(JobId Job) : ClientRequest;

    /// <summary>Like <see cref="GetJob"/>, with explanations.</summary>
    public sealed record ExplainJob(JobId Job) : ClientRequest;

    /// <summary>Answers when the job's revision differs from <paramref name="AfterRevision"/>, or after the
    /// gate's watch deadline.</summary>
    public sealed record WatchJob(JobId Job, long AfterRevision) : ClientRequest;

    /// <summary>Lists jobs, newest first: of all ledger groups, or with <paramref name="LocalOnly"/> only of
    /// those that the asked gate leads.</summary>
    public sealed record ListJobs(int Limit, bool LocalOnly) : ClientRequest;

    public sealed record CancelJob(JobId Job) : ClientRequest;

    /// <summary>Asks where a job would be sent. Submits nothing.</summary>
    /// <param name="CoresRequired">Needed at once, in each datacenter.</param>
    public sealed record PreviewRoute(DatacenterChoice Datacenters, int CoresRequired) : ClientRequest
    {
        /// <summary>Whether the job has latency targets.</summary>
        public bool HasSlo { get; init; }
    }

    /// <summary>Asks for the replicas of every gate, or with <paramref name="LocalOnly"/> only of the asked
    /// one.</summary>
    public sealed record GetCluster(bool LocalOnly) : ClientRequest
    {
        /// <summary>Carried out before the cluster is looked at; null for none.</summary>
        public DrainOrder? Drain { get; init; }
    }

    /// <summary>Brings a piece of a file for a later job. The last piece is answered once most gates have the
    /// file on disk.</summary>
    public sealed record KeepFile(FileId File, long Offset, ReadOnlyMemory<byte> Piece) : ClientRequest;

    /// <summary>Asks whether most gates have a file.</summary>
    public sealed record FindFile(string Sha256) : ClientRequest;
}

public abstract record ClientResponse
{
    private ClientResponse() { }

    /// <summary>The job is committed. With a key, a datacenter has also reserved its slot.</summary>
    /// <param name="WasDuplicate">An earlier submission with the same key made the job.</param>
    /// <param name="IsDeduplicated">The submission had a key, so it is safe to repeat.</param>
    public sealed record Accepted(JobId Job, bool WasDuplicate = false, bool IsDeduplicated = false)
        : ClientResponse
    {
        /// <summary>The job of the earlier submission; null for the first.</summary>
        public JobId? OriginalJob => WasDuplicate ? Job : null;

        /// <summary>Values that were lowered or changed.</summary>
        public IReadOnlyList<JobNote> Notes { get; init; } = [];
    }

    /// <summary>An earlier submission with the same key has no answer yet.</summary>
    public sealed record Pending(Duration RetryAfter) : ClientResponse;

    /// <summary>The key was used for another submission; nothing was done.</summary>
    /// <param name="Job">The other submission's job, if it has one.</param>
    public sealed record KeyReused(JobId? Job, PayloadFingerprint Stored, PayloadFingerprint Given)
        : ClientResponse;

    /// <summary>The key was used before, and its answer has expired; nothing was done.</summary>
    /// <param name="Job">The job in the expired answer, if it is still known.</param>
    public sealed record KeyExpired(JobId? Job) : ClientResponse;

    /// <summary>The submission is invalid for good, and its key cannot be used again.</summary>
    /// <param name="WasDuplicate">An earlier submission with the same key was rejected.</param>
    public sealed record Rejected(string Reason, bool WasDuplicate) : ClientResponse;

    public sealed record Status(JobStatus Job) : ClientResponse;

    public sealed record Explained(JobExplanation Job) : ClientResponse;

    public sealed record Routed(RoutingReport Report) : ClientResponse;

    /// <param name="Missing">Gates that did not answer in time, and ledger groups without a leader. Their
    /// jobs may be missing in the list.</param>
    public sealed record Jobs(IReadOnlyList<JobSummary> List, IReadOnlyList<string> Missing) : ClientResponse
    {
        /// <summary>The ledger groups that the answering gate leads. The list has all jobs of
        /// these.</summary>
        public IReadOnlyList<int> Led { get; init; } = [];
    }

    /// <summary>The state of each gate. The states may be from slightly different times.</summary>
    /// <param name="Missing">Gates that did not answer in time.</param>
    public sealed record Cluster(IReadOnlyList<GateReplicas> Gates, IReadOnlyList<string> Missing)
        : ClientResponse
    {
        /// <summary>The nodes that drain, as far as the answering gate knows.</summary>
        public IReadOnlyList<DrainingNode> Draining { get; init; } = [];
    }

    /// <summary>The cancellation is committed, or the job had already ended.</summary>
    public sealed record CancelAccepted(JobStatus Job) : ClientResponse;

    /// <summary>The request is invalid; repeating it does not help.</summary>
    public sealed record Invalid(IReadOnlyList<JobFault> Faults) : ClientResponse;

    public sealed record NotFound(JobId Job) : ClientResponse;

    /// <summary>Nothing was done. The same request may succeed later.</summary>
    public sealed record Unavailable(string Reason, Duration RetryAfter) : ClientResponse;

    /// <param name="Bytes">How much of the file the gate has. The next piece begins there.</param>
    /// <param name="IsKept">Whether most gates have the whole file on disk.</param>
    public sealed record FileHeld(long Bytes, bool IsKept) : ClientResponse;

    /// <summary>The request was sent but not answered. It may or may not have been carried out.</summary>
    public sealed record OutcomeUnknown(string Reason) : ClientResponse;
}
