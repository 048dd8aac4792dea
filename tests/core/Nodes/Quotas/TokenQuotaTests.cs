using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Quotas;

public sealed class TokenQuotaTests
{
    private static readonly IdempotencyKey Key = IdempotencyKey.Of("client", 1, 2);
    private static readonly JobId Job = new(0, 1);

    private readonly TokenQuota _quota = new();

    [Fact]
    public void A_submission_counts_for_one_minute_and_a_refused_one_not_at_all()
    {
        Assert.Null(_quota.CountOrWait(null, 2, At(0)));
        Assert.Null(_quota.CountOrWait(null, 2, At(20)));
        Assert.Equal(Duration.FromSeconds(1), _quota.CountOrWait(null, 2, At(59)));
        Assert.Null(_quota.CountOrWait(null, 2, At(60)));
        Assert.Equal(Duration.FromSeconds(20), _quota.CountOrWait(null, 2, At(60)));
    }

    [Fact]
    public void After_the_limit_was_lowered_the_wait_lasts_until_there_is_room()
    {
        foreach (var second in new[] { 0, 10, 20 }) _quota.CountOrWait(null, 3, At(second));

        Assert.Equal(Duration.FromSeconds(50), _quota.CountOrWait(null, 1, At(30)));
    }

    [Fact]
    public void A_repeated_key_counts_once()
    {
        Assert.Null(_quota.CountOrWait(Key, 1, At(0)));
        Assert.Null(_quota.CountOrWait(Key, 1, At(1)));
        for (var repeat = 0; repeat < 2; repeat++)
        {
            Assert.True(_quota.TryBegin(Key, 1));
            _quota.End(Key, Job);
        }

        Assert.Equal([Job], _quota.OpenJobs);
    }

    [Fact]
    public void A_submission_holds_its_place_until_it_is_refused()
    {
        Assert.True(_quota.TryBegin(null, 1));
        Assert.False(_quota.TryBegin(null, 1));
        _quota.End(null, null);
        Assert.True(_quota.TryBegin(null, 1));
    }

    [Fact]
    public void A_job_holds_its_place_until_it_has_ended()
    {
        _quota.TryBegin(null, 1);
        _quota.End(null, Job);
        Assert.False(_quota.TryBegin(null, 1));
        _quota.Close(Job);
        Assert.True(_quota.TryBegin(null, 1));
    }

    [Fact]
    public void Another_key_is_no_repeat()
    {
        var other = IdempotencyKey.Of("client", 1, 3);
        _quota.CountOrWait(Key, 1, At(0));
        _quota.TryBegin(Key, 1);
        _quota.End(Key, Job);

        Assert.NotNull(_quota.CountOrWait(other, 1, At(1)));
        Assert.False(_quota.TryBegin(other, 1));
    }

    [Theory]
    [InlineData(null, "ann", true)]
    [InlineData(null, null, true)]
    [InlineData("ann", "ann", true)]
    [InlineData("ann", "bob", false)]
    [InlineData("ann", null, false)]
    public void A_limited_token_cancels_and_reads_only_its_own_jobs(string? token, string? owner, bool may) =>
        Assert.Equal((may, !may), (new CancelRights(token).Covers(owner), new JobMask(token).Hides(owner)));

    private static Instant At(int second) => Instant.Zero + Duration.FromSeconds(second);
}
