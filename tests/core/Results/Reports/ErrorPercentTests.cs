using System.Globalization;
using CsCheck;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class ErrorPercentTests
{
    [Theory]
    [InlineData(0, 10, "0%")]
    [InlineData(1, 1001, "<0.1%")]
    [InlineData(11, 1000, "1.1%")]
    [InlineData(399, 20_000, "1.995%")]
    [InlineData(20_001, 1_000_000, "2.01%")]
    [InlineData(1, 3, "33.4%")]
    [InlineData(999_999, 1_000_000, "99.9999%")]
    [InlineData(999_999_999_999, 1_000_000_000_000, ">99.9%")]
    [InlineData(10, 10, "100%")]
    public void It_is_rounded_up_but_not_to_a_round_number(long errors, long requests, string text) =>
        Assert.Equal(text, ErrorPercent.Describe(errors, requests));

    [Fact]
    public void It_is_never_too_low_and_stays_on_its_side_of_a_limit() =>
        Gen.Select(Gen.Int[1, 999], Gen.Int[1000, 100_000], Gen.Int[0, 2]).Sample((perMille, all, more) =>
        {
            var errors = Math.Min(all, (perMille * (long)all / 1000) + more);
            if (errors * 1000 < all) return;
            // Limits have two digits, or end in 5.
            var limit = perMille < 100 ? perMille / 10m : perMille / 5 * 5 / 10m;
            var exact = errors * 100m / all;

            var shown = decimal.Parse(ErrorPercent.Describe(errors, all)[..^1], CultureInfo.InvariantCulture);

            Assert.InRange(shown, exact, exact * 1.01m);
            Assert.Equal(exact.CompareTo(limit), shown.CompareTo(limit));
        });
}
