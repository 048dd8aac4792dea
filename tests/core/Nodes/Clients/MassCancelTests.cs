using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Clients;

public sealed class MassCancelTests
{
    private static readonly JobSummary Running = Job(1, JobState.Running);
    private static readonly JobSummary Waiting = Job(2, JobState.Accepted);

    private readonly MassCancel _stop = new(new JobFilter(), "ann", Instant.Zero);
    private readonly Outbox<ClientRequest> _asked = new();
    private Instant _now;

    public MassCancelTests() => When(new MassCancelInput.Tick());

    private IEnumerable<JobId> Cancelled =>
        _asked.Effects.OfType<ClientRequest.CancelJob>().Select(c => c.Job);

    [Fact]
    public void Running_jobs_are_cancelled_only_after_all_waiting_ones()
    {
        Answer(new ClientResponse.Jobs([Waiting, Running], []));
        Assert.Equal([Waiting.Id], Cancelled);

        Answer(new ClientResponse.NotFound(Waiting.Id));
        Assert.Equal([Waiting.Id, Running.Id], Cancelled);

        Answer(new ClientResponse.NotFound(Running.Id));
        Assert.Equal(MassCancelPhase.Done, _stop.Phase);
        Assert.True(_stop.Report.IsStopped);
        Assert.DoesNotContain(_stop.Report.Jobs, job => job.IsCancelled);
    }

    [Fact]
    public void A_target_is_not_called_quiet_while_a_job_with_unknown_hosts_goes_on()
    {
        var stop = new MassCancel(new JobFilter { Target = "shop.test" }, "ann", _now);

        stop.Step(
            new MassCancelInput.Answered(_asked.Effects[0], new ClientResponse.Jobs([Running], [])), _now,
            _asked);

        Assert.Empty(Cancelled);
        Assert.True(stop.Report is { IsConfirmed: true, IsStopped: false, Skipped.Count: 1 });
    }

    [Fact]
    public void A_group_without_a_leader_delays_the_others_only_for_a_while_and_is_named()
    {
        Answer(new ClientResponse.Jobs([Running], ["ledger group 3"]));
        while (!Cancelled.Any()) Tick();
        Assert.Equal(Instant.Zero + MassCancel.Patience, _now);

        Answer(new ClientResponse.NotFound(Running.Id));
        while (_stop.Phase != MassCancelPhase.Done) Tick();

        Assert.False(_stop.Report.IsStopped);
        Assert.Equal("no answer from ledger group 3", _stop.Report.Unreached);
    }

    [Fact]
    public void A_full_page_is_followed_by_the_next_and_open_requests_have_a_bound()
    {
        var page = Enumerable.Range(10, ProtocolLimits.JobsListMax).Select(op => Job(op, JobState.Accepted));
        Answer(new ClientResponse.Jobs([.. page.Reverse()], []));
        Assert.Equal(10, Assert.IsType<ClientRequest.ListJobs>(_asked.Effects[^1]).Filter?.After?.Id.Op);

        Answer(new ClientResponse.Jobs([Running], []));

        Assert.Equal(ProtocolLimits.JobsListMax + 1, _stop.Report.Jobs.Count);
        Assert.Equal(MassCancel.RequestsMax, Cancelled.Count());
    }

    [Fact]
    public void A_list_without_an_answer_is_asked_for_again_before_the_patience_ends()
    {
        Tick();

        Assert.Equal((2, MassCancelPhase.List), (_asked.Effects.Count, _stop.Phase));
    }

    [Fact]
    public void A_refused_cancel_is_the_doubt_about_its_job()
    {
        Answer(new ClientResponse.Jobs([Running], []));

        Answer(new ClientResponse.Unavailable("no leader", default));

        Assert.Contains("no leader", Assert.Single(_stop.Report.Jobs).Doubt, StringComparison.Ordinal);
    }

    [Fact]
    public void A_datacenter_that_never_confirms_is_no_progress()
    {
        var slot = new SlotStatus(0, "east", SlotPhase.Running, "", null, []) { LoadUntil = new WallTime(1) };
        var status = new JobStatus(Running.Id, Specs.Job(), JobState.Cancelled, "", 1, default, null, [slot]);
        Answer(new ClientResponse.Jobs([Running], []));

        for (var answered = 1; _stop.Phase != MassCancelPhase.Done; Tick())
        {
            var open = _asked.Effects.Skip(answered).Where(one => one is not ClientRequest.ListJobs).ToList();
            foreach (var request in open)
                When(new MassCancelInput.Answered(request, new ClientResponse.Status(status)));
            answered = _asked.Effects.Count;
        }

        Assert.Equal(Instant.Zero + Duration.FromSeconds(10), _now);
        Assert.Equal("east did not confirm the stop", Assert.Single(_stop.Report.Jobs).Doubt);
    }

    [Fact]
    public void A_datacenter_in_doubt_delays_no_cancellation_and_keeps_the_stop_unconfirmed()
    {
        var doubted = new ClientResponse.Jobs([], []) { Doubts = ["west has not told what it runs"] };
        Answer(doubted with { List = [Running] });
        Assert.Equal([Running.Id], Cancelled);
        Answer(new ClientResponse.NotFound(Running.Id));

        for (Tick(); _stop.Phase != MassCancelPhase.Done; Tick()) Answer(doubted);

        Assert.Equal((Instant.Zero + Duration.FromSeconds(10), false), (_now, _stop.Report.IsStopped));
        Assert.Equal("west has not told what it runs", _stop.Report.Unreached);
    }

    [Fact]
    public void A_doubt_ends_with_a_list_that_has_none()
    {
        Answer(new ClientResponse.Jobs([], []) { Doubts = ["west has not told what it runs"] });
        Tick();

        Answer(new ClientResponse.Jobs([], []));

        Assert.Equal((MassCancelPhase.Done, true), (_stop.Phase, _stop.Report.IsStopped));
    }

    [Theory]
    [InlineData("ann", null)]
    [InlineData(null, "its search may go on; stop its command")]
    public void A_search_has_ended_once_its_trial_names_who_cancelled(string? by, string? doubt)
    {
        var trial = Job(3, JobState.Completed) with { Name = "j (limit)", MayBeFollowed = true };
        var status = new JobStatus(trial.Id, Specs.Job(), JobState.Completed, "", 1, default, null, []);
        Answer(new ClientResponse.Jobs([trial], []));

        Answer(new ClientResponse.CancelAccepted(status with { CancelledBy = by }));

        Assert.Equal(doubt, Assert.Single(_stop.Report.Jobs).Doubt);
    }

    [Fact]
    public void A_trial_that_was_submitted_while_its_search_was_cancelled_is_cancelled_too()
    {
        var trial = Job(3, JobState.Completed) with { Name = "j (limit)", MayBeFollowed = true };
        var status = new JobStatus(trial.Id, Specs.Job(), JobState.Completed, "", 1, default, null, []);
        Answer(new ClientResponse.Jobs([trial], []));
        Answer(new ClientResponse.CancelAccepted(status with { CancelledBy = "ann" }));
        Tick();

        Answer(new ClientResponse.Jobs([Waiting], []));

        Assert.Equal([trial.Id, Waiting.Id], Cancelled);
    }

    private static JobSummary Job(int op, JobState state) => new(new JobId(0, op), "j", state, "", default);

    private void Answer(ClientResponse response) =>
        When(new MassCancelInput.Answered(_asked.Effects[^1], response));

    private void Tick()
    {
        _now = _stop.NextDeadline;
        When(new MassCancelInput.Tick());
    }

    private void When(MassCancelInput input)
    {
        _stop.Step(input, _now, _asked);
        _stop.CheckInvariants();
    }
}
