using System.Globalization;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class TimeFormatTests
{
    [Theory]
    [InlineData("unix", "1709175845")]
    [InlineData("unixMs", "1709175845067")]
    [InlineData("iso", "2024-02-29T03:04:05Z")]
    [InlineData("date", "2024-02-29")]
    [InlineData("http", "Thu, 29 Feb 2024 03:04:05 GMT")]
    [InlineData("d.M.yy 'at' H:mm", "29.2.24 at 3:04")]
    [InlineData("yyyyMMddTHHmmss.SSSZ", "20240229T030405.067Z")]
    public void A_format_writes_the_time_in_UTC(string format, string expected) =>
        Assert.Equal(expected, TimeFormat.TryParse(format)!.Of(new WallTime(1_709_175_845_067)));

    [Fact]
    public void The_calendar_agrees_with_that_of_the_runtime_from_1900_to_2200() =>
        Gen.Long[-2_208_988_800_000, 7_258_118_400_000].Sample(
            at => DateTimeOffset.FromUnixTimeMilliseconds(at).ToString("R", CultureInfo.InvariantCulture)
                == TimeFormat.TryParse("http")!.Of(new WallTime(at)),
            iter: 20_000);

    [Theory]
    [InlineData("")]
    [InlineData("today")]
    [InlineData("YYYY-MM-DD")]
    [InlineData("%d")]
    [InlineData("yyyy 'open")]
    [InlineData("'no field'")]
    public void A_pattern_of_another_language_is_refused(string format) =>
        Assert.Null(TimeFormat.TryParse(format));
}
