using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>A node's health in a few bytes.</summary>
/// <param name="CpuPermille">Pressure, 0 to 1000.</param>
/// <param name="MemoryPermille">Pressure, 0 to 1000.</param>
/// <param name="Age">Age when it was sent. Only the receiver's clock is used.</param>
[Encoded]
public sealed partial record HealthRecord(
    [Field(1)] NodeId Node,
    [Field(2)] StateVersion Version,
    [Field(3, Max = 1000)] int CpuPermille,
    [Field(4, Max = 1000)] int MemoryPermille,
    [Field(5, Max = ResourceFields.AgeMsMax, InMilliseconds = true, IsClipped = true)] Duration Age)
{
    /// <summary>The higher pressure of the two, 0 to 1.</summary>
    public double WorstPressure => Math.Max(CpuPermille, MemoryPermille) / 1000.0;

    public static int Permille(double pressure) => (int)Math.Round(Math.Clamp(pressure, 0, 1) * 1000);

    /// <summary>The most bytes that a record can take.</summary>
    public static int BytesMaxOf(HealthRecord record) =>
        // Tag and length; the name; the version's two numbers; two pressures; the age.
        2 + 2 + record.Node.Name.Length + 2 + 1 + 5 + 1 + Varint.BytesMax + 3 + 3 + 1 + 4;
}

/// <summary>Health records that are sent with membership messages: the sender's own first, then the least
/// recently sent.</summary>
/// <param name="self">This node.</param>
/// <param name="membersMax">Limit for the members that are kept.</param>
[Fingerprinted]
public sealed partial class HealthPiggyback(NodeId self, int membersMax)
{
    /// <summary>Limit within a datagram.</summary>
    public const int BytesMax = 200;

    /// <summary>After this time a record no longer counts.</summary>
    public static readonly Duration Staleness = Duration.FromSeconds(30);

    private readonly NodeHealthTracker<HealthRecord> _members = new(Staleness, membersMax);

    // When each member's record was last sent. A new one is sent first, once.
    private readonly SortedMap<NodeId, long> _toldIn = [];
    private long _turn;

    /// <summary>Updates this node's own health.</summary>
    public void Set(StateVersion version, double cpuPressure, double memoryPressure, Instant now) =>
        _members.Observe(
            self, version,
            new HealthRecord(
                self, version, HealthRecord.Permille(cpuPressure), HealthRecord.Permille(memoryPressure),
                Duration.Zero),
            now);

    /// <summary>Takes the records of a message. Returns those with news.</summary>
    public IReadOnlyList<HealthRecord> Receive(IReadOnlyList<HealthRecord> records, Instant now)
    {
        List<HealthRecord>? news = null;
        foreach (var record in records)
        {
            // Others cannot know this node's health better.
            if (record.Node == self) continue;
            var verdict = _members.Observe(record.Node, record.Version, record, now, record.Age);
            if (verdict == TrackerVerdict.Accepted) (news ??= []).Add(record);
        }

        return news is null ? [] : news;
    }

    /// <summary>The records for the next message.</summary>
    /// <param name="bytesMax">Limit for their encoded size.</param>
    public IReadOnlyList<HealthRecord> Take(int bytesMax, Instant now)
    {
        var records = new List<HealthRecord>();
        var bytes = 0;
        _turn++;
        foreach (var (node, _, record, age) in _members.Fresh(now)
            .OrderBy(member => member.Node != self).ThenBy(member => _toldIn.GetValueOrDefault(member.Node)))
        {
            bytes += HealthRecord.BytesMaxOf(record);
            if (bytes > bytesMax) break;
            records.Add(record with { Age = age });
            _toldIn[node] = _turn;
        }

        return records;
    }

    /// <summary>A member's health; null if unknown.</summary>
    public HealthRecord? Of(NodeId member, Instant now) =>
        _members.TryGet(member, now, out var record) ? record : null;

    public void CheckInvariants()
    {
        _members.CheckInvariants();
        Invariant.Holds(_toldIn.Count <= membersMax);
    }
}
