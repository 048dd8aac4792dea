using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>News about members, sent with other messages. Each one is sent a limited number of times, the
/// least sent first.</summary>
/// <remarks>There is at most one for each member.</remarks>
[Fingerprinted]
public sealed partial class Gossip
{
    private readonly SortedMap<NodeId, (MemberUpdate Update, int Told)> _news = [];
    [NotInFingerprint("follows from _news")]
    private readonly SortedKeys<(int Told, NodeId Node)> _leastTold = [];

    public int Count => _news.Count;

    /// <summary>How often to send each one in a group of this size. 3 ln(n + 1) times reaches everybody with
    /// high probability (SWIM, section 4.1).</summary>
    public static int TellingsFor(int members) =>
        Math.Max(2, ((3 * NaturalLog.Thousandths(members + 1)) + 999) / 1000);

    /// <summary>Adds news about a member and replaces older ones.</summary>
    public void Add(MemberUpdate update)
    {
        if (_news.TryGetValue(update.Node, out var old)) _leastTold.Remove((old.Told, update.Node));
        _news[update.Node] = (update, 0);
        _leastTold.Add((0, update.Node));
    }

    /// <summary>Takes the news for one message in a group of <paramref name="members"/>.</summary>
    /// <param name="bytesMax">Limit for their encoded size.</param>
    /// <param name="first">News that this receiver must get, such as its own suspected death; null for
    /// none.</param>
    public IReadOnlyList<MemberUpdate> Take(int bytesMax, int members, MemberUpdate? first)
    {
        var result = new List<MemberUpdate>();
        var bytes = 0;
        if (first is not null)
        {
            result.Add(first);
            bytes = SwimFields.BytesMaxOf(first);
        }

        var told = new List<(int Told, NodeId Node)>();
        foreach (var place in _leastTold)
        {
            if (place.Node == first?.Node) continue;
            var update = _news[place.Node].Update;
            bytes += SwimFields.BytesMaxOf(update);
            if (bytes > bytesMax) break;
            result.Add(update);
            told.Add(place);
        }

        foreach (var place in told) Age(place, TellingsFor(members));
        return result;
    }

    private void Age((int Told, NodeId Node) place, int tellings)
    {
        _leastTold.Remove(place);
        var told = place.Told + 1;
        if (told >= tellings)
        {
            _news.Remove(place.Node);
            return;
        }

        _news[place.Node] = (_news[place.Node].Update, told);
        _leastTold.Add((told, place.Node));
    }
}
