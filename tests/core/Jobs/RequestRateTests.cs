using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Tests.Core.Jobs;

/// <summary>Rates with decimals, in files and in what is stored and sent.</summary>
public sealed class RequestRateTests
{
    private const int WholeField = 7;
    private const int ThousandthsField = 13;

    [Theory]
    [InlineData("0.5", 500, "0.5")]
    [InlineData("0.001", 1, "0.001")]
    [InlineData("1.250", 1_250, "1.25")]
    [InlineData("20", 20_000, "20")]
    [InlineData("20.0", 20_000, "20")]
    [InlineData("10000000", 10_000_000_000, "10000000")]
    public void A_rate_has_up_to_three_decimals_and_is_written_in_its_shortest_form(
        string given, long thousandths, string written)
    {
        var job = TestJob.ReadValid(TestJob.With("$.workflows[1].rate", given));

        Assert.Equal(new RequestRate(thousandths), job.Workflows[1].Rate);
        Assert.Contains(
            $"\"rate\":{written},", Encoding.UTF8.GetString(BlockWriter.ToJson(job)));
    }

    [Fact]
    public void A_whole_rate_is_stored_as_a_whole_number_and_any_other_in_thousandths()
    {
        var pay = TestJob.ReadValid(TestJob.Valid).Workflows[1];

        Assert.Equal((500L, null), Stored(pay));
        Assert.Equal((null, 500L), Stored(pay with { Rate = new RequestRate(500) }));
    }

    [Fact]
    public void Half_a_request_a_second_is_one_each_two_seconds()
    {
        var pay = TestJob.ReadValid(TestJob.With("$.workflows[1].rate", "0.5")).Workflows[1];

        // At 0, 2, 4, 6 and 8 of 10 seconds.
        Assert.Equal(5, pay.PlannedRequests);
    }

    private static (long? Whole, long? Thousandths) Stored(WorkflowSpec workflow)
    {
        var writer = new FieldWriter();
        WorkflowSpecFields.Write(writer, workflow);
        var reader = new FieldReader(writer.Written);
        long? whole = null, thousandths = null;
        while (reader.Next(out var field))
        {
            if (field == WholeField) whole = reader.Number("rate");
            if (field == ThousandthsField) thousandths = reader.Number("rate");
        }

        return (whole, thousandths);
    }
}
