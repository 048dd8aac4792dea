using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Health records that are sent with membership messages: the sender's own first, then the least
/// recently sent.</summary>
/// <param name="self">This node.</param>
/// <param name="membersMax">Limit for the members that are kept.</param>
[Fingerprinted]
public sealed partial class HealthPiggyback(NodeId self, int membersMax)
{
    /// <summary>Limit within a datagram.</summary>
    public const int BytesMax = SwimFields.HealthBytesMax;

    /// <summary>After this time a record no longer counts.</summary>
    public static readonly Duration Staleness = Duration.FromSeconds(30);

    private readonly NodeHealthTracker<HealthRecord> _members = new(Staleness, membersMax);

    // When each member's record was last sent. A new one is sent first, once.
    private readonly SortedMap<NodeId, long> _toldIn = [];
    private long _turn;

    /// <summary>Updates this node's own health.</summary>
    public void Set(HealthRecord own, Instant now) => _members.Observe(self, own.Version, own, now);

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
