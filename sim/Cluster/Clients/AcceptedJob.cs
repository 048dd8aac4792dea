using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster.Clients;

/// <summary>A job whose acceptance a client has seen.</summary>
/// <param name="host">The client that submitted it.</param>
public sealed class AcceptedJob(JobId id, JobSpec spec, SimHost host, bool isWatched, Instant acceptedAt)
{
    public JobId Id { get; } = id;

    public JobSpec Spec { get; } = spec;

    public SimHost Host { get; } = host;

    /// <summary>Whether its client watches it.</summary>
    public bool IsWatched { get; } = isWatched;

    public Instant AcceptedAt { get; } = acceptedAt;

    public bool IsBeingWatched { get; set; }

    public long Revision { get; set; } = -1;

    /// <summary>Its end as a client first saw it.</summary>
    public JobStatus? Ended { get; set; }

    public Instant EndedAt { get; set; } = Instant.Never;

    internal ClientRequest RequestFor(JobQuestion question) => question switch
    {
        JobQuestion.Status => new ClientRequest.GetJob(Id),
        JobQuestion.Explain => new ClientRequest.ExplainJob(Id),
        JobQuestion.Resume => new ClientRequest.GetJob(Id) { Resumes = true },
        JobQuestion.Route => new ClientRequest.PreviewRoute(Spec.Datacenters, Spec.Workflows[0].Cores)
        {
            HasSlo = Spec.Slo is not null,
            // The command has a job file, or only the cores.
            Spec = Id.Op % 2 == 0 ? Spec : null,
            Owner = Id.Op % 4 == 0 ? "team" : null,
        },
        JobQuestion.File => new ClientRequest.FindFile(
            Spec.Workflows.SelectMany(one => one.Files).Append(PlannedFile.RefOf(0)).First().Sha256),
        JobQuestion.ListByName =>
            new ClientRequest.ListJobs(Limit: 5, LocalOnly: false) { Filter = new JobFilter(Spec.Name) },
        _ => throw new UnreachableException($"unhandled {question}"),
    };
}
