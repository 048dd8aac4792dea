using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <content>Encodes the index and checks its invariants.</content>
public sealed partial class KeyIndex
{
    /// <summary>Throws if the index is inconsistent.</summary>
    public void CheckInvariants()
    {
        _entries.CheckInvariants();
        _tombstones.CheckInvariants();
        _watermarks.CheckInvariants();
        foreach (var entry in Entries)
        {
            Invariant.Holds(entry.Job is null == (entry.Status == IdempotencyStatus.Rejected));
            Invariant.Holds(entry.Settled is null == (entry.Status == IdempotencyStatus.Pending));
            Invariant.Holds(!_tombstones.Contains(entry.Key));
        }

        foreach (var (_, entry) in _entries.In(Live)) Invariant.Holds(entry.Ended is null);
        foreach (var (_, entry) in _entries.In(Committed))
            Invariant.Holds(entry is { Status: IdempotencyStatus.Committed, Ended: not null });
        foreach (var (_, entry) in _entries.In(Rejected))
            Invariant.Holds(entry is { Status: IdempotencyStatus.Rejected, Ended: not null });
        Invariant.Holds(_tombstones.CountIn(Live) == 0);
    }

    /// <summary>Keeps the index as it is now, to be written later.</summary>
    public Action<FieldWriter> Freeze()
    {
        var (evicted, forgotten) = (EvictedEarly, ForgottenEarly);
        IdempotencyEntry[][] lanes =
            [_entries.CopyValuesIn(Live), _entries.CopyValuesIn(Committed), _entries.CopyValuesIn(Rejected)];
        var (committed, rejected) = (_tombstones.CopyValuesIn(Committed), _tombstones.CopyValuesIn(Rejected));
        var watermarks = _watermarks.In(0).ToArray();
        return writer =>
        {
            writer.Number(1, evicted);
            writer.Number(2, forgotten);
            foreach (var entry in lanes.SelectMany(lane => lane))
                writer.Nested(3, entry, IdempotencyEntry.Write);
            WriteTombstones(writer, committed, areRejected: false);
            WriteTombstones(writer, rejected, areRejected: true);
            foreach (var (series, sequence) in watermarks)
            {
                var mark = writer.Begin(5);
                writer.Text(1, series.ClientId);
                writer.Bits(2, series.Nonce);
                writer.Number(3, sequence);
                writer.End(mark);
            }
        };
    }

    private static void WriteTombstones(FieldWriter writer, Tombstone[] tombstones, bool areRejected)
    {
        foreach (var tombstone in tombstones)
        {
            var mark = writer.Begin(4);
            writer.Text(1, tombstone.Key);
            writer.Flag(2, areRejected);
            writer.Number(3, tombstone.ForgetAt.UnixMilliseconds);
            if (tombstone.Job is { } job) writer.Nested(4, job, JobIdFields.Write);
            writer.End(mark);
        }
    }

    /// <summary>Reads an index that <see cref="Freeze"/> wrote. Check the reader for a fault.</summary>
    public static KeyIndex Read(ref FieldReader reader)
    {
        var index = new KeyIndex();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: index.EvictedEarly = reader.Number("evictedEarly", 0); break;
                case 2: index.ForgottenEarly = reader.Number("forgottenEarly", 0); break;
                case 3:
                    if (reader.Nested("entry", IdempotencyEntry.Read) is { } entry && !index.TryHold(entry))
                        reader.Fail($"{entry.Key} is there twice");
                    break;
                case 4: index.ReadTombstone(ref reader); break;
                case 5: index.ReadWatermark(ref reader); break;
                default: break;
            }
        }

        return index;
    }

    private bool TryHold(IdempotencyEntry entry)
    {
        if (_entries.Contains(entry.Key)) return false;
        var lane = entry switch
        {
            { Status: IdempotencyStatus.Rejected } => Rejected,
            { Ended: not null } => Committed,
            _ => Live,
        };
        _entries.Add(entry.Key, entry with { SourceGate = _gates.Of(entry.SourceGate) }, lane);
        return true;
    }

    private void ReadTombstone(ref FieldReader reader)
    {
        var inner = reader.Enter("tombstone");
        IdempotencyKey key = default;
        var isRejected = false;
        WallTime forgetAt = default;
        JobId? job = null;
        while (inner.Next(out var field))
        {
            switch (field)
            {
                case 1: key = IdempotencyKey.Read(ref inner, "key"); break;
                case 2: isRejected = inner.Flag("rejected"); break;
                case 3: forgetAt = new WallTime(inner.Number("forgetAt")); break;
                case 4: job = inner.Nested("job", JobIdFields.Read); break;
                default: break;
            }
        }

        for (var field = 1; field <= 3; field++) inner.Require(field, $"field {field}");
        if (inner.Fault is null && (_tombstones.Contains(key) || _entries.Contains(key)))
            inner.Fail($"{key} is there twice");
        if (inner.Fault is null)
            _tombstones.Add(key, new Tombstone(key.Text, job, forgetAt), isRejected ? Rejected : Committed);
        reader.Leave(inner, "tombstone");
    }

    private void ReadWatermark(ref FieldReader reader)
    {
        var inner = reader.Enter("watermark");
        var clientId = "";
        var (nonce, sequence) = (0UL, 0L);
        while (inner.Next(out var field))
        {
            switch (field)
            {
                case 1: clientId = inner.Text("client", IdempotencyKey.LengthMax); break;
                case 2: nonce = inner.Bits("nonce"); break;
                case 3: sequence = inner.Number("sequence", 0); break;
                default: break;
            }
        }

        for (var field = 1; field <= 3; field++) inner.Require(field, $"field {field}");
        var series = new KeySeries(clientId, nonce);
        if (inner.Fault is null && _watermarks.Contains(series)) inner.Fail($"{clientId} is there twice");
        if (inner.Fault is null) _watermarks.Add(series, sequence, 0);
        reader.Leave(inner, "watermark");
    }
}
