using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class UserSessionTests
{
    private readonly UserSession _session = new(new SetupAgain(Duration.FromSeconds(60), [401]), user: 3);

    [Fact]
    public void A_session_lasts_for_its_time_and_at_least_one_run()
    {
        Assert.True(_session.NeedsSetup(At(0)));
        SetUp(At(0));
        Assert.False(_session.NeedsSetup(At(100)));

        _session.OnRunEnded();

        Assert.Equal((false, true), (_session.NeedsSetup(At(59)), _session.NeedsSetup(At(60))));
    }

    [Fact]
    public void Only_a_listed_status_ends_a_session_and_an_old_one_is_renewed_at_once()
    {
        SetUp(At(0));
        _session.OnRunEnded();

        Assert.Equal((false, true), (_session.OnStatus(403), _session.OnStatus(401)));
        Assert.True(_session.NeedsSetup(At(2)));
        Assert.True(_session.NotBefore < At(2));
    }

    [Fact]
    public void A_user_that_never_had_a_session_waits_longer_each_time_and_gives_up()
    {
        foreach (var seconds in (int[])[1, 2, 4, 8, 16])
        {
            Assert.False(_session.HasGivenUp);
            _session.OnSetupBegan(At(0));
            _session.OnSetupFailed(At(0));
            Assert.InRange(_session.NotBefore.Nanoseconds / 1_000_000, seconds * 1000, seconds * 1500);
        }

        Assert.True(_session.HasGivenUp);
    }

    [Fact]
    public void A_target_that_refuses_every_session_gets_few_logins_until_it_recovers()
    {
        var logins = 0;
        for (; _session.NotBefore < At(600); logins++)
        {
            SetUp(_session.NotBefore);
            _session.OnStatus(401);
            _session.OnRunEnded();
        }

        Assert.InRange(logins, 15, 25);
        Assert.Equal((true, false), (_session.IsTroubled, _session.HasGivenUp));
        SetUp(_session.NotBefore);
        _session.OnRunEnded();
        Assert.False(_session.IsTroubled);
    }

    private static Instant At(int seconds) => Instant.Zero + Duration.FromSeconds(seconds);

    private void SetUp(Instant now)
    {
        _session.OnSetupBegan(now);
        _session.OnSetupSucceeded();
    }
}
