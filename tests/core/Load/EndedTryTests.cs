using Hyperscale.Det.Load.Meters;

namespace Hyperscale.Det.Tests.Core.Load;

public sealed class EndedTryTests
{
    private static readonly EndedTry IdleClose =
        new() { IsConnectionUsed = true, IsClosedWithoutAnswer = true };

    [Fact]
    public void The_close_of_a_used_connection_resends_a_request_that_has_not_arrived() =>
        Assert.Equal(Resend.IfNothingArrived, IdleClose.DecideResend());

    [Theory]
    [InlineData(408, Resend.IfNothingArrived)]
    [InlineData(0, Resend.No)]
    [InlineData(200, Resend.No)]
    [InlineData(503, Resend.No)]
    public void Only_the_status_408_can_stand_for_an_idle_close(int status, Resend expected) =>
        Assert.Equal(expected, new EndedTry { IsConnectionUsed = true, Status = status }.DecideResend());

    [Fact]
    public void The_close_of_a_new_connection_is_an_error()
    {
        Assert.Equal(Resend.No, new EndedTry { IsClosedWithoutAnswer = true }.DecideResend());
        Assert.Equal(Resend.No, new EndedTry { Status = 408 }.DecideResend());
    }

    [Fact]
    public void A_stream_that_was_turned_away_is_resent_even_on_a_new_connection() =>
        Assert.Equal(Resend.Yes, new EndedTry { IsTurnedAway = true }.DecideResend());

    [Theory]
    [InlineData(true, true, Resend.Yes)]
    [InlineData(true, false, Resend.No)]
    [InlineData(false, true, Resend.No)]
    public void A_request_for_HTTP_1_is_followed_only_if_the_job_allows_it(
        bool needsHttp1, bool mayFallBack, Resend expected) =>
        Assert.Equal(
            expected, new EndedTry { NeedsHttp1 = needsHttp1, MayFallBack = mayFallBack }.DecideResend());

    [Fact]
    public void A_request_is_resent_only_once()
    {
        Assert.Equal(Resend.No, (IdleClose with { IsResent = true }).DecideResend());
        Assert.Equal(Resend.No, new EndedTry { IsTurnedAway = true, IsResent = true }.DecideResend());
    }
}
