using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol;

/// <summary>Checks the latency buckets of a worker's report, and drops what says nothing.</summary>
internal static class ReportedBuckets
{
    public static Message.AttemptProgressed Check(Message.AttemptProgressed told, ref FieldReader reader)
    {
        CheckBuckets(ref reader, told.Bucket, told.Earlier, told.Stats);
        var isBare = told.Earlier is { IsEmpty: true, Number: > 0 };
        return isBare ? told with { Earlier = LatencyBucket.None } : told;
    }

    public static Message.AttemptFinished Check(Message.AttemptFinished told, ref FieldReader reader)
    {
        CheckBuckets(ref reader, told.Bucket, told.Earlier, told.Outcome.Stats);
        if (!told.Earlier.IsEmpty) return told;
        return told with { Earlier = LatencyBucket.None, Revision = told.Bucket.IsEmpty ? 0 : told.Revision };
    }

    /// <summary>Checks one message. The receiver compares it with earlier ones.</summary>
    private static void CheckBuckets(
        ref FieldReader reader, LatencyBucket bucket, LatencyBucket earlier, AttemptStats stats)
    {
        if (bucket.Latency.Count + earlier.Latency.Count > stats.Timed)
            reader.Fail("its buckets count more latencies than the attempt has");
        if (!bucket.IsEmpty && !earlier.IsEmpty && earlier.Number >= bucket.Number)
            reader.Fail($"bucket {earlier.Number} is not earlier than {bucket.Number}");
    }
}
