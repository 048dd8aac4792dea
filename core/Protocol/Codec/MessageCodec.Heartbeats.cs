using System.Collections.Immutable;
using Hyperscale.Det.Capacity;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Membership;
using Hyperscale.Det.Resources;
using Hyperscale.Det.Slo;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Protocol.Codec;

public static partial class MessageCodec
{
    private static readonly ImmutableArray<string> HeartbeatFields =
    [
        "datacenter", "boot", "version", "isPrimary", "workers", "coresTotal", "coresFree",
        "largestWorkerCores", "queuedWorkflows", "view",
    ];

    private static void Write(FieldWriter writer, Message.ManagerHeartbeat heartbeat)
    {
        writer.Text(1, heartbeat.Datacenter);
        writer.Bits(2, heartbeat.Boot.Value);
        writer.Number(3, heartbeat.Version);
        writer.Flag(4, heartbeat.IsPrimary);
        writer.Number(5, heartbeat.Workers);
        writer.Number(6, heartbeat.CoresTotal);
        writer.Number(7, heartbeat.CoresFree);
        writer.Number(8, heartbeat.LargestWorkerCores);
        writer.Number(9, heartbeat.QueuedWorkflows);
        writer.Number(10, heartbeat.View);
        if (heartbeat.Capacity is { } capacity) writer.Nested(11, capacity, HeartbeatCapacity.Write);
        if (heartbeat.Coordinate is { } place) writer.Nested(12, place, NetworkCoordinate.Write);
        if (heartbeat.Rtt is { } rtt) WriteDuration(writer, 13, rtt);
        if (heartbeat.Resources is { } resources) writer.Nested(14, resources, ClusterResources.Write);
        if (heartbeat.Slo is { } slo) writer.Nested(15, slo, DatacenterSlo.Write);
        if (heartbeat.Held is { } held) writer.Nested(16, held, CoresHeld.Write);
        if (heartbeat.LargestFree is { } largest) writer.Number(17, largest);
        if (heartbeat.Sizes is { } sizes) writer.Nested(18, sizes, CoresByWorker.Write);
        if (heartbeat.Free is { } free) writer.Nested(19, free, CoresByWorker.Write);
        foreach (var node in heartbeat.Draining.Take(DrainingNode.CountMax)) writer.Nested(20, node, Write);
        if (heartbeat.Minor > 0) writer.Number(21, heartbeat.Minor);
        foreach (var bid in heartbeat.Offered) writer.Nested(22, bid, CoreBid.Write);
    }

    private static Message.ManagerHeartbeat? ReadManagerHeartbeat(ref FieldReader reader)
    {
        var told = new Message.ManagerHeartbeat("", default, 0, IsPrimary: false, 0, 0, 0, 0, 0, 0);
        var draining = new List<DrainingNode>();
        var offered = new List<CoreBid>();
        while (reader.Next(out var field))
        {
            if (field == 20) reader.Element("draining", draining, DrainingNode.CountMax, ReadDrainingNode);
            if (field == 22) reader.Element("offered", offered, CoreBid.CountMax, CoreBid.Read);
            told = field switch
            {
                1 => told with { Datacenter = reader.Text("datacenter", JobLimits.NameLengthMax) },
                2 => told with { Boot = new BootId(reader.Bits("boot")) },
                3 => told with { Version = reader.Number("version", 0) },
                4 => told with { IsPrimary = reader.Flag("isPrimary") },
                5 => told with { Workers = reader.Integer("workers", 0, ProtocolLimits.WorkersMax) },
                6 => told with { CoresTotal = ReadCores(ref reader, "coresTotal") },
                7 => told with { CoresFree = ReadCores(ref reader, "coresFree") },
                8 => told with { LargestWorkerCores = ReadCores(ref reader, "largestWorkerCores") },
                9 => told with { QueuedWorkflows = ReadCores(ref reader, "queuedWorkflows") },
                10 => told with { View = reader.Number("view", 0) },
                11 => told with { Capacity = reader.Nested("capacity", HeartbeatCapacity.Read) },
                12 => told with { Coordinate = reader.Nested("coordinate", NetworkCoordinate.Read) },
                13 => told with { Rtt = ReadDuration(ref reader, "rtt") },
                14 => told with { Resources = reader.Nested("resources", ClusterResources.Read) },
                15 => told with { Slo = reader.Nested("slo", DatacenterSlo.Read) },
                16 => told with { Held = reader.Nested("held", CoresHeld.Read) },
                17 => told with { LargestFree = ReadCores(ref reader, "largestFree") },
                18 => told with { Sizes = reader.Nested("sizes", CoresByWorker.Read) },
                19 => told with { Free = reader.Nested("free", CoresByWorker.Read) },
                21 => told with { Minor = reader.Integer("minor", 0, ProtocolVersion.NumberMax) },
                _ => told,
            };
        }

        for (var field = 1; field <= HeartbeatFields.Length; field++)
            reader.Require(field, HeartbeatFields[field - 1]);
        return reader.Fault is null ? told with { Draining = draining, Offered = offered } : null;
    }

    private static void Write(FieldWriter writer, Message.HeartbeatEchoed echoed)
    {
        writer.Bits(1, echoed.Boot.Value);
        writer.Number(2, echoed.Version);
        writer.Nested(3, echoed.Coordinate, NetworkCoordinate.Write);
    }

    private static Message.HeartbeatEchoed? ReadHeartbeatEchoed(ref FieldReader reader)
    {
        BootId boot = default;
        var version = 0L;
        NetworkCoordinate? place = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: boot = new BootId(reader.Bits("boot")); break;
                case 2: version = reader.Number("version", 0); break;
                case 3: place = reader.Nested("coordinate", NetworkCoordinate.Read); break;
                default: break;
            }
        }

        reader.Require(1, "boot");
        reader.Require(2, "version");
        reader.Require(3, "coordinate");
        return reader.Fault is null ? new Message.HeartbeatEchoed(boot, version, place!) : null;
    }

    private static void Write(FieldWriter writer, Message.DebitsTold told)
    {
        writer.Nested(1, told.Debits, DebitReport.Write);
        foreach (var bid in told.Bids) writer.Nested(2, bid, CoreBid.Write);
    }

    private static Message.DebitsTold? ReadDebitsTold(ref FieldReader reader)
    {
        DebitReport? debits = null;
        var bids = new List<CoreBid>();
        while (reader.Next(out var field))
        {
            if (field == 1) debits = reader.Nested("debits", DebitReport.Read);
            if (field == 2) reader.Element("bids", bids, CoreBid.CountMax, CoreBid.Read);
        }

        reader.Require(1, "debits");
        return reader.Fault is null ? new Message.DebitsTold(debits!) { Bids = bids } : null;
    }

    private static int ReadCores(ref FieldReader reader, string name) =>
        reader.Integer(name, 0, ProtocolLimits.DatacenterCoresMax);

    private static void Write(FieldWriter writer, Message.HeartbeatAnswered answered)
    {
        writer.Number(1, answered.Sequence);
        WriteDuration(writer, 2, answered.LeaseTerm);
        writer.Number(3, answered.Fence);
    }

    private static Message.HeartbeatAnswered? ReadHeartbeatAnswered(ref FieldReader reader)
    {
        var sequence = 0L;
        Duration term = default;
        var fence = 0L;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: sequence = reader.Number("sequence", 0); break;
                case 2: term = ReadDuration(ref reader, "leaseTerm"); break;
                case 3: fence = ReadFence(ref reader); break;
                default: break;
            }
        }

        reader.Require(1, "sequence");
        reader.Require(2, "leaseTerm");
        reader.Require(3, "fence");
        return reader.Fault is null ? new Message.HeartbeatAnswered(sequence, term, fence) : null;
    }

    private static void Write(FieldWriter writer, Message.WorkerHeartbeat heartbeat)
    {
        writer.Bits(1, heartbeat.Boot.Value);
        writer.Number(2, heartbeat.Sequence);
        writer.Number(3, heartbeat.Cores);
        foreach (var known in heartbeat.Attempts) writer.Nested(4, known, Write);
        if (heartbeat.Resources is { } report) writer.Nested(5, report, WorkerResourceReport.Write);
        if (heartbeat.Draining is { } rest)
            writer.Text(6, ClippedText.Of(rest, DrainingNode.RestLengthMax));
    }

    private static Message.WorkerHeartbeat? ReadWorkerHeartbeat(ref FieldReader reader)
    {
        BootId boot = default;
        var sequence = 0L;
        var cores = 0;
        var attempts = new List<AttemptInventory>();
        WorkerResourceReport? report = null;
        string? rest = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: boot = new BootId(reader.Bits("boot")); break;
                case 2: sequence = reader.Number("sequence", 0); break;
                case 3: cores = reader.Integer("cores", 1, JobLimits.CoresMax); break;
                case 4:
                    reader.Element("attempts", attempts, ProtocolLimits.InventoryMax, ReadInventory);
                    break;
                case 5: report = reader.Nested("resources", WorkerResourceReport.Read); break;
                case 6: rest = reader.Text("draining", DrainingNode.RestLengthMax); break;
                default: break;
            }
        }

        reader.Require(1, "boot");
        reader.Require(2, "sequence");
        reader.Require(3, "cores");
        return reader.Fault is null
            ? new Message.WorkerHeartbeat(boot, sequence, cores, attempts)
            {
                Resources = report,
                Draining = rest,
            }
            : null;
    }

    private static void Write(FieldWriter writer, AttemptInventory known)
    {
        Write(writer, known.Attempt);
        writer.Flag(2, known.IsFinished);
    }

    private static AttemptInventory? ReadInventory(ref FieldReader reader)
    {
        AttemptKey attempt = default;
        var isFinished = false;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: attempt = ReadAttempt(ref reader); break;
                case 2: isFinished = reader.Flag("isFinished"); break;
                default: break;
            }
        }

        reader.Require(1, "attempt");
        reader.Require(2, "isFinished");
        return reader.Fault is null ? new AttemptInventory(attempt, isFinished) : null;
    }
}
