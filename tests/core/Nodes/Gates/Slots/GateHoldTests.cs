using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>A gate is restored from a copy in which a job runs.</summary>
public sealed class GateHoldTests
{
    private static readonly Duration Week = Duration.FromSeconds(7 * 24 * 3600);

    private readonly GateBench _bench = new();
    private readonly JobId _job;

    public GateHoldTests() => _job = _bench.Run(Specs.Job()).Job;

    [Fact]
    public void A_held_job_asks_no_datacenter_and_says_why_it_waits()
    {
        Assert.Equal(_job, Assert.Single(Restore()).Id);
        _bench.Pass(_bench.Config.Capacity.JobMaxWait + Duration.FromMinutes(2));
        _bench.Restart();
        _bench.Heartbeat("east", GateBench.East);
        _bench.Pass(Duration.FromSeconds(5));

        var status = _bench.Status(_job);
        Assert.Equal((JobState.Accepted, true), (status.State, status.IsHeld));
        Assert.Contains($"hyperscale resume {_job}", status.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(_bench.Sent, sent => sent.Message is Message.ReserveSlot or Message.StartSlot);
    }

    [Fact]
    public void A_resumed_job_runs_however_old_the_backup_is()
    {
        Restore();
        _bench.Ask(new ClientRequest.GetJob(_job) { Resumes = true });
        Assert.False(Assert.IsType<ClientResponse.Status>(Assert.Single(_bench.Replies)).Job.IsHeld);
        _bench.Pass(Duration.FromSeconds(1));

        var key = _bench.Reserve(_job, 0, GateBench.East);
        _bench.Receive(GateBench.East, new Message.SlotReserved(key, Duration.Zero));
        _bench.Receive(GateBench.East, new Message.SlotFinished(key, Specs.Outcome()));
        Assert.Equal(JobState.Completed, _bench.Status(_job).State);
    }

    [Fact]
    public void A_held_job_is_cancelled_at_once_and_cannot_be_resumed_then()
    {
        Restore();
        _bench.Ask(new ClientRequest.CancelJob(_job));
        _bench.Ask(new ClientRequest.GetJob(_job) { Resumes = true });

        Assert.True(_bench.Status(_job) is { State: JobState.Cancelled, IsHeld: false, IsRestored: true });
        Assert.DoesNotContain(_bench.Sent, sent => sent.Message is Message.ReserveSlot);
    }

    [Fact]
    public void A_job_that_was_being_cancelled_ends()
    {
        _bench.Ask(new ClientRequest.CancelJob(_job));

        Assert.Empty(Restore());
        Assert.Equal(JobState.Cancelled, _bench.Status(_job).State);
    }

    private IReadOnlyList<JobSummary> Restore()
    {
        var copies = new LedgerCopies();
        Assert.True(copies.TryAdd(_bench.Log.Snapshot, _bench.Log.Records.Select(record => record.Payload)));
        var jobs = CopiedJobs.ReadGates(copies, _bench.Topology.LedgerGroups);
        Assert.NotNull(jobs);
        jobs.Hold(copies);
        _bench.Forget();
        _bench.Restore(copies.RecordsOf(copies.Groups), Week);
        _bench.Heartbeat("east", GateBench.East);
        return jobs.Open;
    }
}
