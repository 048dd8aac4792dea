using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Tests.Core.Jobs.Scheduling;
using Hyperscale.Det.Tests.Core.Kernel.Wire;

namespace Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;

public sealed class HeartbeatCapacityTests
{
    // 8 cores. 200 workflows of a minute and 4 cores wait, and the first of them starts in 40 seconds.
    private static readonly HeartbeatCapacity LongQueue =
        new(200, 200 * 60, 200 * 60 * 4, 160, Duration.FromSeconds(40), EstimatedCoresFreeing: 0);

    [Fact]
    public void What_runs_and_waits_is_added_up()
    {
        var bench = new PlanBench(10).Run(4, until: 60).Run(4, until: 20).Submit(cores: 8, seconds: 2);

        var capacity = bench.Report().Details!;

        Assert.Equal(
            new HeartbeatCapacity(1, 2, 16, 320, Duration.FromSeconds(20), 0) { Steps = capacity.Steps },
            capacity);
    }

    [Fact]
    public void Each_sum_counts_for_the_least_wait_behind_a_queue_that_is_too_long_to_play()
    {
        Assert.Equal(20 + 6000 - 60, Wait(LongQueue));
        Assert.Equal(20 + 6000 - 120, Wait(LongQueue with { PendingWorkflowCount = 100 }));
        Assert.Equal(20 + 6000 - 30, Wait(LongQueue with { PendingDurationSeconds = 200 * 30 }));
        Assert.Equal(20 + 3000 - 60, Wait(LongQueue with { PendingCoreSeconds = 200 * 60 * 2 }));
        Assert.Equal(10 + 6000 - 60, Wait(LongQueue with { ActiveRemainingSeconds = 80 }));
        Assert.Equal(7000, Wait(LongQueue with { EstimatedCoresFreeAt = Duration.FromSeconds(7000) }));
        Assert.Equal(40, Wait(LongQueue with { EstimatedCoresFreeing = 2 }));

        static long Wait(HeartbeatCapacity work)
        {
            var told = new ManagerCapacity(default, default, 0, 1, 1, TotalCores: 8, FreeCores: 0, work)
                .Estimate(new PooledCores(2), debited: 0, age: default)!.Value;
            Assert.True(told.IsAtLeast);
            return told.Start.Milliseconds / 1000;
        }
    }

    [Fact]
    public void Every_report_comes_back() => CapacityGens.Heartbeat.Sample(capacity =>
    {
        Assert.Null(Read(Bytes(capacity), out var content));
        Assert.Equal(Content.Of(capacity), content);
    });

    [Fact]
    public void Fields_of_a_later_version_are_skipped() => CapacityGens.Heartbeat.Sample(
        capacity => Evolution.UnknownFieldsAreSkipped(Bytes(capacity), Read), iter: 200);

    [Fact]
    public void What_must_be_there_is_named() => CapacityGens.Heartbeat.Sample(
        capacity =>
        {
            for (var field = 1; field <= 6; field++)
            {
                Assert.EndsWith(
                    " is missing", Read(RawFields.Without(Bytes(capacity), field), out _),
                    StringComparison.Ordinal);
            }
        },
        iter: 50);

    [Fact]
    public void Any_bytes_are_judged() => Gen.Byte.Array[0, 200].Sample(bytes => { Read(bytes, out _); });

    private static byte[] Bytes(HeartbeatCapacity capacity)
    {
        var writer = new FieldWriter();
        HeartbeatCapacity.Write(writer, capacity);
        return writer.ToArray();
    }

    private static string? Read(ReadOnlySpan<byte> bytes, out string content)
    {
        var reader = new FieldReader(bytes);
        var capacity = HeartbeatCapacity.Read(ref reader);
        Assert.Equal(capacity is null, reader.Fault is not null);
        content = Content.Of(capacity);
        return reader.Fault;
    }
}
