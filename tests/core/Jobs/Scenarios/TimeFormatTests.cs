using Hyperscale.Det.Jobs.Scenarios.Formulas;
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
    [InlineData("d", "29")]
    [InlineData("ddEEE \\ \"'z%'", "29Thu \\ \"z%")]
    public void A_format_writes_the_time_in_UTC(string format, string expected) =>
        Assert.Equal(expected, TimeFormat.TryParse(format)!.Of(new WallTime(1_709_175_845_067)));

    [Fact]
    public void A_time_after_the_calendar_is_written_as_its_last_day() =>
        Assert.Equal("9999-12-31", TimeFormat.TryParse("date")!.Of(new WallTime(long.MaxValue)));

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
