using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Encodes a timeline. Counts of zero are left out.</summary>
public static class TimelineFields
{
    /// <summary>Limit for a count of all intervals together.</summary>
    private const long CountMax = 1L << 48;

    public static void Write(FieldWriter writer, Timeline timeline)
    {
        writer.Number(1, timeline.Seconds);
        writer.Number(2, timeline.First);
        foreach (var interval in timeline.Intervals) writer.Nested(3, interval, Write);
        foreach (var kind in timeline.ErrorKinds) writer.Nested(4, kind, Write);
    }

    public static Timeline? Read(ref FieldReader reader)
    {
        var seconds = 0;
        var first = 0L;
        var intervals = new List<TimelineInterval>();
        var kinds = new List<TimelineErrors>();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: seconds = reader.Integer("seconds", 1, Timeline.SecondsMax); break;
                case 2: first = reader.Number("first", 0); break;
                case 3: reader.Element("intervals", intervals, Timeline.IntervalsMax, ReadInterval); break;
                case 4: reader.Element("errorKinds", kinds, TimelineErrors.KindsMax, ReadErrors); break;
                default: break;
            }
        }

        reader.Require(1, "seconds");
        reader.Require(2, "first");
        if (reader.Fault is not null) return null;
        var isWithin = IsWithin(intervals, interval => interval.Requests)
            && IsWithin(intervals, interval => interval.Dropped)
            && IsWithin(intervals, interval => interval.Runs)
            && IsWithin(intervals, interval => interval.Lost)
            && IsWithin(intervals, interval => interval.Failed)
            && IsWithin(intervals, interval => interval.Waiting)
            && intervals.TrueForAll(interval => (interval.LastAnswer ?? 0) < seconds * 1000L)
            && IsWithin(intervals, interval => interval.UserMilliseconds);
        if (isWithin && Timeline.TryCreate(seconds, first, [.. intervals], out var timeline))
        {
            var whole = timeline.WithErrorKinds(kinds);
            if (whole is null) reader.Fail("errorKinds and intervals contradict each other");
            return whole;
        }

        reader.Fail("seconds, first and intervals contradict each other");
        return null;
    }

    private static void Write(FieldWriter writer, TimelineErrors errors)
    {
        writer.Text(1, errors.Kind);
        var mark = writer.Begin(2);
        foreach (var count in errors.Counts) writer.Packed((ulong)count);
        writer.End(mark);
    }

    private static TimelineErrors? ReadErrors(ref FieldReader reader)
    {
        var kind = "";
        ReadOnlySpan<byte> rest = [];
        while (reader.Next(out var field))
        {
            if (field == 1) kind = reader.Text("kind", TimelineErrors.KindLengthMax);
            if (field == 2) rest = reader.Bytes("counts", Timeline.IntervalsMax * Varint.BytesMax);
        }

        reader.Require(1, "kind");
        reader.Require(2, "counts");
        var counts = new List<long>();
        while (!rest.IsEmpty && reader.Fault is null)
        {
            if (Varint.TryRead(ref rest, out var count) && count <= CountMax) counts.Add((long)count);
            else reader.Fail("counts are cut off or too large");
        }

        return reader.Fault is null ? new TimelineErrors(kind, [.. counts]) : null;
    }

    private static bool IsWithin(List<TimelineInterval> intervals, Func<TimelineInterval, long> countOf) =>
        intervals.Sum(countOf) <= CountMax;

    private static void Write(FieldWriter writer, TimelineInterval interval)
    {
        if (interval.Requests > 0) writer.Number(1, interval.Requests);
        if (interval.Errors > 0) writer.Number(2, interval.Errors);
        if (interval.Dropped > 0) writer.Number(3, interval.Dropped);
        if (interval.UserMilliseconds > 0) writer.Number(4, interval.UserMilliseconds);
        if (interval.Latency.Count > 0) writer.Nested(5, interval.Latency, LatencyHistogramFields.Write);
        if (interval.Runs > 0) writer.Number(6, interval.Runs);
        if (interval.Lost > 0) writer.Number(7, interval.Lost);
        if (interval.Failed > 0) writer.Number(8, interval.Failed);
        if (interval.Waiting > 0) writer.Number(9, interval.Waiting);
        if (interval.FirstAnswer is { } first) writer.Number(10, first);
        if (interval.LastAnswer is { } last) writer.Number(11, last);
    }

    private static TimelineInterval? ReadInterval(ref FieldReader reader)
    {
        long requests = 0, errors = 0, dropped = 0, users = 0;
        long runs = 0, lost = 0, failed = 0, waiting = 0;
        long? first = null, last = null;
        var latency = LatencyHistogram.Empty;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: requests = reader.Number("requests", 0, CountMax); break;
                case 2: errors = reader.Number("errors", 0, CountMax); break;
                case 3: dropped = reader.Number("dropped", 0, CountMax); break;
                case 4: users = reader.Number("userMilliseconds", 0, CountMax); break;
                case 5: latency = reader.Nested("latency", LatencyHistogramFields.Read) ?? latency; break;
                case 6: runs = reader.Number("runs", 0, CountMax); break;
                case 7: lost = reader.Number("lost", 0, CountMax); break;
                case 8: failed = reader.Number("failed", 0, CountMax); break;
                case 9: waiting = reader.Number("waiting", 0, CountMax); break;
                case 10: first = reader.Number("firstAnswer", 0, CountMax); break;
                case 11: last = reader.Number("lastAnswer", 0, CountMax); break;
                default: break;
            }
        }

        if (errors > requests || latency.Count > requests)
            reader.Fail($"there are more errors or latencies than the {requests} requests");
        if ((first ?? last) is not null && !(first <= last))
            reader.Fail("firstAnswer and lastAnswer contradict each other");
        if (reader.Fault is not null) return null;
        return new(requests, errors, dropped, users, latency)
        {
            Runs = runs,
            Lost = lost,
            Failed = failed,
            Waiting = waiting,
            FirstAnswer = first,
            LastAnswer = last,
        };
    }
}
