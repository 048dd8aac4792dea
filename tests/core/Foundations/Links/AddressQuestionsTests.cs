using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Links;

public sealed class AddressQuestionsTests
{
    private readonly AddressQuestions _questions = new(new Rng(1));

    [Fact]
    public void A_worker_that_reaches_all_managers_asks_only_if_none_answers()
    {
        Assert.Empty(ListAsked(from: 0, seconds: 100, unreachable: 0));

        Assert.Equal(102, ListAsked(from: 100, seconds: 5, unreachable: 0, hasLease: false)[0]);
    }

    [Fact]
    public void A_manager_that_stays_away_costs_a_question_every_15_to_30_seconds()
    {
        Assert.Equal(0, ListAsked(from: 0, seconds: 60, unreachable: 1)[0]);

        Assert.InRange(ListAsked(from: 60, seconds: 600, unreachable: 1).Count, 20, 40);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(1, false)]
    public void Each_further_loss_is_asked_about_at_once(int unreachable, bool hasLease)
    {
        var last = ListAsked(from: 0, seconds: 100, unreachable: 1)[^1];

        Assert.Single(ListAsked(last, seconds: 1, unreachable, hasLease));
    }

    private List<int> ListAsked(int from, int seconds, int unreachable, bool hasLease = true) =>
    [
        .. Enumerable.Range(from, seconds).Where(
            second => _questions.TakeDue(unreachable, hasLease, Instant.Zero + Duration.FromSeconds(second))),
    ];
}
