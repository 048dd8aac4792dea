using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

public sealed partial class DispatchLedger
{
    /// <summary>Encodes the whole state, without what can be computed from the rest.</summary>
    public ReadOnlyMemory<byte> Encode()
    {
        // Slots are written with their places, so one without a place would be lost with the log.
        Invariant.Holds(_slots.Values.All(slot => PlaceOf(slot.Key)?.Held == slot));
        return new DispatchImage(_sequence, [.. _jobs.Select(ImageOf)], _keys).Encode(Bytes);
    }

    /// <summary>Restores a ledger from <see cref="Encode"/>. Null, with the fault, if the bytes are
    /// invalid.</summary>
    public static DispatchLedger? Restore(
        ReadOnlySpan<byte> bytes, out string fault, int closedMax = ClosedMaxDefault)
    {
        var ledger = new DispatchLedger(closedMax);
        var reader = new FieldReader(bytes);
        if (DispatchImage.Read(ref reader) is { } image)
        {
            (ledger._sequence, ledger._keys) = (image.Sequence, image.Keys ?? ledger._keys);
            foreach (var job in image.Jobs) ledger.Add(job, ref reader);
        }

        fault = reader.Fault ?? "";
        if (reader.Fault is not null) return null;
        ledger.CheckInvariants();
        return ledger;
    }

    private static DispatchedJobImage ImageOf(KeyValuePair<JobId, JobRecord> job) => new(
        job.Key, job.Value.Fence, job.Value.Gate,
        [
            .. from one in job.Value.Places
               let place = one.Value
               select new PlaceImage(
                   one.Key, place.NewestEpoch, place.EverStarted, place.ClosedBecause, place.ClosedSequence,
                   place.Held is null ? null : SlotImage.Of(place.Held)),
        ]);

    private void Add(DispatchedJobImage job, ref FieldReader reader)
    {
        var record = new JobRecord(job.Fence, job.Gate);
        if (!_jobs.TryAdd(job.Id, record)) reader.Fail($"{job.Id} is there twice");
        foreach (var image in job.Places)
        {
            var place = new PlaceRecord
            {
                NewestEpoch = image.NewestEpoch,
                EverStarted = image.EverStarted,
                ClosedBecause = image.ClosedBecause,
                ClosedSequence = image.ClosedSequence,
            };
            if (!record.Places.TryAdd(image.Slot, place)) reader.Fail($"slot {image.Slot} is there twice");
            if (reader.Fault is not null) return;
            if (image.Held is { } held) Hold(place, held.ToRecord(job.Id, image.Slot), ref reader);
            else if (!_closed.TryAdd(place.ClosedSequence, (job.Id, image.Slot)))
                reader.Fail("its sequence is another's");
        }
    }

    private void Hold(PlaceRecord place, SlotRecord held, ref FieldReader reader)
    {
        Conclude(held);
        place.Held = held;
        _slots.Add(held.Key, held);
        CountBytes(held);
        if (held.IsReserved && !_reserved.TryAdd(held.Turn, held))
            reader.Fail("its sequence is another's");
        for (var i = 0; i < held.Workflows.Count; i++)
        {
            var workflow = held.Workflows[i];
            if (workflow.State == WorkflowState.Running)
                Load(held, new AttemptKey(held.Key, i, workflow.Attempts), workflow);
            if (workflow.State != WorkflowState.Ready) continue;
            var ready = new ReadyWorkflow(workflow.ReadySequence, held.Key, i, workflow.Attempts + 1);
            if (!_ready.TryAdd(ready.Sequence, ready)) reader.Fail("its sequence is another's");
        }
    }
}
