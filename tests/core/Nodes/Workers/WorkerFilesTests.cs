using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Workers;

/// <summary>Workloads that need files.</summary>
public sealed class WorkerFilesTests
{
    private static readonly JobFileRef Users = new("users.csv", new string('a', 64), 3);

    private static readonly WorkflowSpec Reader = Workflow() with { Files = [Users] };

    private readonly WorkerBench _bench = new();

    [Fact]
    public void A_workload_starts_once_its_file_is_on_disk()
    {
        _bench.Start(Attempt(), Reader);
        Assert.Empty(_bench.Workloads);
        Assert.Contains(new Message.AttemptAccepted(Attempt()), _bench.Sent);
        Tell(new FileMessage(FileWord.Sent, Users.Id, 0, new byte[] { 1, 2, 3 }));
        Assert.Empty(_bench.Workloads);

        _bench.When(new NodeInput.FileUsed(new FileInput.Stored(Users.Id)));
        Assert.Equal(
            Attempt(), Assert.IsType<NodeEffect.StartWorkload>(Assert.Single(_bench.Workloads)).Attempt);
        // The file may have been deleted since, so the disk is asked again.
        _bench.Start(Attempt(2), Reader);
        Assert.Single(_bench.Workloads);
        _bench.When(new NodeInput.FileUsed(new FileInput.Stored(Users.Id)));
        Assert.Equal(2, _bench.Workloads.Count());
    }

    [Fact]
    public void A_sample_does_not_count_against_an_attempt_that_still_waits_for_its_file()
    {
        _bench.Start(Attempt(), Reader);

        _bench.Use(Attempt(), seconds: 1, gib: 100);

        Assert.Empty(_bench.Workloads);
        Assert.Empty(_bench.Told.OfType<TelemetryEvent.GuardLevelChanged>());
    }

    [Fact]
    public void An_attempt_fails_and_names_the_file_that_nobody_has()
    {
        _bench.Start(Attempt(), Reader);
        Tell(new FileMessage(FileWord.Missing, Users.Id));
        _bench.Receive(new Message.OfFile(new FileMessage(FileWord.Missing, Users.Id)), Follower);
        _bench.Pass(Seconds(1));

        AssertEnded(AttemptState.Failed, "the file users.csv did not arrive: no other node has it");
    }

    [Fact]
    public void All_attempts_that_wait_for_a_missing_file_end()
    {
        _bench.Start(Attempt(), Reader);
        _bench.Start(Attempt(2), Reader);
        Tell(new FileMessage(FileWord.Missing, Users.Id));
        _bench.Receive(new Message.OfFile(new FileMessage(FileWord.Missing, Users.Id)), Follower);
        _bench.Pass(Seconds(1));

        Assert.Equal(0, _bench.Node.CoresUsed);
    }

    [Fact]
    public void An_attempt_that_is_stopped_while_it_waits_for_files_runs_nothing()
    {
        _bench.Start(Attempt(), Reader);
        _bench.Receive(new Message.StopAttempt(Attempt(), 1, "cancelled"));
        _bench.Pass(Seconds(1));
        AssertEnded(AttemptState.Cancelled, "cancelled");

        Tell(new FileMessage(FileWord.Sent, Users.Id, 0, new byte[] { 1, 2, 3 }));
        _bench.When(new NodeInput.FileUsed(new FileInput.Stored(Users.Id)));
        Assert.Empty(_bench.Workloads);
    }

    [Fact]
    public void A_worker_that_loses_its_lease_waits_for_no_files()
    {
        _bench.Start(Attempt(), Reader);
        _bench.Pass(Seconds(11));

        AssertEnded(AttemptState.Lost, "lease expired");
    }

    [Fact]
    public void An_attempt_fails_if_its_file_is_not_stored_within_five_minutes()
    {
        _bench.Start(Attempt(), Reader);
        Tell(new FileMessage(FileWord.Sent, Users.Id, 0, new byte[3]));

        _bench.Pass(Seconds(301), isAnswered: true);

        AssertEnded(AttemptState.Failed, "the file users.csv did not arrive within 5m");
    }

    private void Tell(FileMessage message) => _bench.Receive(new Message.OfFile(message));

    private void AssertEnded(AttemptState state, string reason)
    {
        var outcome = _bench.Sent.OfType<Message.AttemptFinished>().First().Outcome;
        Assert.Equal((state, reason), (outcome.State, outcome.Reason));
        Assert.True(outcome.IsUntouched);
        Assert.Empty(_bench.Workloads);
        Assert.Equal(0, _bench.Node.CoresUsed);
    }
}
