using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Strikes on the network.</summary>
internal sealed partial class FaultPatterns
{
    private IEnumerable<PlannedFault> OfNetwork(FaultFamily family) => family switch
    {
        FaultFamily.Replay => Replay(_rng.Pick(_all)),
        FaultFamily.NarrowPath =>
            [OnPaths(new PlannedFault.NarrowPath(_at, _until, [], [], _rng.Pick([500, 5000, 100_000])))],
        FaultFamily.Clog => [OnPaths(new PlannedFault.Clog(_at, _until, [], []))],
        FaultFamily.Swizzle => _rng.Shuffle(Servers).Take((int)_rng.Between(2, 4)).SelectMany(Swizzle),
        FaultFamily.LargeLoss =>
            [OnPaths(new PlannedFault.LargeLoss(_at, _until, [], [], _rng.Pick([100, 300, 1400])))],
        FaultFamily.ShortQueue =>
            [OnPaths(new PlannedFault.ShortQueue(_at, _until, [], [], (int)_rng.Between(1, 2)))],
        FaultFamily.ManyWayPartition => _rng.Shuffle(_all).Chunk(_all.Count / 3)
            .Select(part => Cut(part, _all.Except(part))),
        FaultFamily.Bridge => [Bridge(_rng.Pick(Ledger(copiesMin: 3)))],
        FaultFamily.RolePartition =>
            [_rng.Pick([Cut(Gates, Managers), Cut(Managers, Workers), Cut(Clients, Gates)])],
        FaultFamily.Flapping => Flap(_rng.Pick(Servers), (int)_rng.Between(3, 6)),
        FaultFamily.Elections => Elect(Ledger(copiesMin: 3)),
        FaultFamily.SlowReader => ReadSlowly(_rng.Pick(Clients)),
        _ => [],
    };

    /// <summary>Puts the fault on one path, or on all paths into or out of a node.</summary>
    private PlannedFault.OfPaths OnPaths(PlannedFault.OfPaths fault)
    {
        var nodes = _rng.Shuffle(Disks);
        return _rng.Below(3) switch
        {
            0 => fault with { From = [nodes[0]], To = [nodes[1]] },
            1 => fault with { From = [_rng.Pick(Servers)], To = _all },
            _ => fault with { From = _all, To = [_rng.Pick(Servers)] },
        };
    }

    private IEnumerable<PlannedFault> Replay(string node)
    {
        var after = _until - _at + _rng.Between(Second, Second * 10);
        yield return new PlannedFault.Replay(_at / 2, _until - (_at / 2), [node], _all, after);
        if (_rng.Chance(1, 2)) yield return Crash(_until - (_at / 2), node) with { Restart = Second / 10 };
    }

    private IEnumerable<PlannedFault> Swizzle(string node)
    {
        var middle = (_at + _until) / 2;
        var (at, until) = (_rng.Between(_at, middle), _rng.Between(middle + Millisecond, _until));
        yield return new PlannedFault.Clog(at, until, [node], _all);
        yield return new PlannedFault.Clog(at, until, _all, [node]);
    }

    /// <summary>Every second node is on the other side, so each ledger is split.</summary>
    private PlannedFault.Partition Bridge(string bridge)
    {
        var others = _all.FindAll(node => node != bridge);
        return Cut(others.Where((_, i) => i % 2 == 0), others.Where((_, i) => i % 2 == 1));
    }

    private IEnumerable<PlannedFault> Flap(string node, int times)
    {
        var length = (_until - _at) / times;
        var cut = Cut([node], _all.Where(other => other != node));
        return Enumerable.Range(0, times).Select(i =>
            cut with { At = _at + (length * 2 * i), Until = _at + (length * ((2 * i) + 1)) });
    }

    /// <summary>The largest minority moves through the ledger's nodes, as the lead does.</summary>
    private IEnumerable<PlannedFault> Elect(List<string> nodes)
    {
        var length = _rng.Between(Second * 3, Second * 4);
        for (var turn = 0; turn < nodes.Count + 2 && nodes.Count > 2; turn++)
        {
            var at = (_at / 3) + (length * turn);
            List<string> minority =
                [.. Enumerable.Range(turn, (nodes.Count - 1) / 2).Select(i => nodes[i % nodes.Count])];
            yield return Cut(minority, nodes.Except(minority)) with { At = at, Until = at + length };
        }
    }

    private IEnumerable<PlannedFault> ReadSlowly(string client) =>
    [
        new PlannedFault.NarrowPath(_at / 2, _until, Gates, [client], BytesPerSecond: 200),
        new PlannedFault.ShortQueue(_at / 2, _until, Gates, [client], MessagesMax: 4),
    ];

    private PlannedFault.Partition Cut(IEnumerable<string> from, IEnumerable<string> to) =>
        new(_at, _until, [.. from], [.. to], OneWay: false);
}
