using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using static Hyperscale.Det.Foundations.Links.LinkEffect;

namespace Hyperscale.Det.Tests.Core.Foundations.Links;

public sealed class PeerLinkTests : IInboundView
{
    private static readonly LinkConfig Config = LinkConfig.For(Duration.FromSeconds(9));
    private static readonly LinkInput Call = new LinkInput.Sent(IsCall: true);
    private static readonly LinkInput Message = new LinkInput.Sent(IsCall: false);
    private static readonly LinkInput Failed = new LinkInput.DialFailed();
    private static readonly LinkInput Connected = new LinkInput.Connected();

    private readonly PeerLink _link;
    private Instant _now = Instant.Zero;
    private LinkVerdict _verdict;

    public PeerLinkTests() => _link = new PeerLink(Config, this, new Rng(1));

    public Duration? SilentFor { get; private set; }

    [Fact]
    public void Only_the_first_message_dials()
    {
        Assert.Equal([Dial], When(Message));
        Assert.Empty(When(Message, Connected, Message, Call));
    }

    [Fact]
    public void Pauses_double_up_to_a_third_of_the_lease_and_are_shortened_by_up_to_a_half()
    {
        var shares = new List<double>();
        foreach (var longest in new[] { 100, 200, 400, 800, 1600, 3000, 3000, 3000 })
        {
            When(Message, Failed);
            shares.Add((_link.NextDeadline - _now).Nanoseconds / 1e6 / longest);
            EndPause();
        }

        Assert.All(shares, share => Assert.InRange(share, 0.5, 1));
        Assert.Distinct(shares);
    }

    [Fact]
    public void A_worker_pauses_no_longer_than_between_its_heartbeats()
    {
        var lease = ManagerConfig.Default.LeaseTerm;

        Assert.Equal(
            WorkerConfig.Default(1).HeartbeatInterval, LinkConfig.For(lease).AtWorker(lease).BackoffMax);
    }

    [Fact]
    public void An_early_tick_does_not_end_the_pause()
    {
        When(Message, Failed);
        _now = _link.NextDeadline - Duration.FromNanoseconds(1);

        Assert.Empty(When(new LinkInput.Tick()));
        Assert.Equal([Dial], EndPause());
    }

    [Fact]
    public void Messages_wait_for_two_seconds_after_the_first_failed_dial()
    {
        When(Message, Failed);
        EndPause();
        _now = Instant.Zero + Config.KeepMax - Duration.FromNanoseconds(1);
        Assert.Empty(When(Failed));

        EndPause();
        Assert.Equal([DropQueue, ReportLoss], When(Failed));
        Assert.Empty(EndPause());
    }

    [Fact]
    public void Each_outage_has_its_own_two_seconds()
    {
        When(Message, Failed);
        EndPause();
        When(Connected);
        _now += Config.BackoffMax;
        When(new LinkInput.Ended(HasSent: true, IsBroken: false));

        Assert.Equal([Dial], When(Message, Failed));
    }

    [Fact]
    public void A_call_fails_with_its_dial_and_at_once_during_the_pause()
    {
        Assert.Equal([Dial, DropQueue], When(Call, Failed));
        When(Call);
        Assert.Equal(LinkVerdict.Refused, _verdict);

        EndPause();
        Assert.Equal([Dial], When(Call));
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    [InlineData(false, false, true)]
    public void An_end_is_a_loss_unless_only_calls_waited(bool isCall, bool hasSent, bool isLoss) =>
        Assert.Equal(isLoss, When(
            new LinkInput.Sent(isCall), Connected, new LinkInput.Ended(hasSent, IsBroken: true))
            .Contains(ReportLoss));

    [Fact]
    public void A_peer_that_hangs_up_soon_is_not_dialed_at_once()
    {
        When(Message, Connected, new LinkInput.Ended(HasSent: true, IsBroken: true));

        Assert.Empty(When(Message));
        Assert.Equal([Dial], EndPause());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_good_connection_is_replaced_without_a_message_if_the_network_broke_it(bool isBroken)
    {
        When(Message, Connected);
        _now += Config.BackoffMax;

        Assert.Equal(isBroken, When(new LinkInput.Ended(HasSent: true, isBroken)).Contains(Dial));
        When(Message, Failed);
        Assert.True(_link.NextDeadline - _now <= Config.BackoffMin);
    }

    [Fact]
    public void The_connection_of_the_peer_is_used_instead_of_a_dial()
    {
        PeerConnects();

        Assert.Equal([UseInbound], When(Message));
    }

    [Fact]
    public void A_silent_connection_of_the_peer_is_used_only_after_a_failed_dial()
    {
        SilentFor = Config.SilenceMax / 2;

        Assert.Equal([Dial, UseInbound], When(Call, Failed));
    }

    [Fact]
    public void A_peer_that_connects_ends_a_dial_or_a_pause()
    {
        When(Message);
        Assert.Equal([CancelDial], PeerConnects());
        SilentFor = null;
        // That connection has ended again, but the peer is there: the next dial does not wait.
        Assert.Equal([Dial], When(Failed));

        When(Failed);
        Assert.Equal([UseInbound], PeerConnects());
    }

    [Fact]
    public void A_closed_link_has_one_more_try_and_takes_no_message()
    {
        When(Message, Failed);

        Assert.Equal([Dial, DropQueue, ReportLoss, Stop], When(new LinkInput.Closed(), Failed, Message));
        Assert.Equal(LinkVerdict.Refused, _verdict);
    }

    [Fact]
    public void A_closed_link_does_not_replace_its_connection()
    {
        When(Message, Connected, new LinkInput.Closed());
        _now += Config.BackoffMax;

        Assert.Equal([DropQueue, ReportLoss, Stop], When(new LinkInput.Ended(HasSent: true, IsBroken: true)));
    }

    private LinkEffect[] PeerConnects()
    {
        SilentFor = Duration.Zero;
        return When(new LinkInput.PeerConnected());
    }

    private LinkEffect[] EndPause()
    {
        _now = _link.NextDeadline;
        return When(new LinkInput.Tick());
    }

    private LinkEffect[] When(params LinkInput[] inputs)
    {
        var outbox = new Outbox<LinkEffect>();
        foreach (var input in inputs)
        {
            _verdict = _link.Step(input, _now, outbox);
            _link.CheckInvariants();
        }

        return [.. outbox.Effects];
    }
}
