using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>The faults of one schedule. Each has two choices of Coyote: how many events pass before it, and
/// which fault it is.</summary>
/// <remarks>A search overrules both by its <see cref="FaultAim"/>. A replay only counts the events.</remarks>
internal sealed class Strikes
{
    // Without an aim, so many events pass at most.
    private const int GapMax = 200;

    private const int GossipWeight = 12;

    // Shorter than a round of heartbeats, than a suspicion, than a worker's lease, and longer.
    private static readonly int[] UsualMilliseconds = [20, 20, 500, 2500, 2500, 5000, 12_000];

    // Only a long load gets there. Its events count apart, because its first leases and terms are over.
    private static readonly Instant Late = Instant.Zero + Duration.FromSeconds(20);

    private readonly DrawnProgram _program;
    private readonly Stage _stage;
    private readonly World _world;
    private readonly EventKinds _kinds;
    private Choice _gap;
    private int _passed;
    private string _kind = "";

    public Strikes(DrawnProgram program, Stage stage, World world)
    {
        (_program, _stage, _world) = (program, stage, world);
        _kinds = new EventKinds(world);
        Left = program.Faults.Count == 0 ? 0 : stage.Pick([1, 2, 3, 3, 4, 6, 8]);
        ChooseGap();
    }

    public int Left { get; private set; }

    /// <summary>When the faults so far are over.</summary>
    public Instant Until { get; private set; } = Instant.Zero;

    /// <summary>Counts a message or sync on its way, and returns whether a fault strikes it.</summary>
    public bool IsDue(SimEvent simEvent)
    {
        var isDue = _passed++ >= _gap.Value;
        if (_stage.Aim is { } aim)
        {
            var isGossip = simEvent is Arrival arrival && RoutineMessages.IsGossip(arrival.Message.Kind);
            _kind = _kinds.Name(simEvent) + (_world.Now > Late ? ", late" : "");
            isDue = aim.IsDue(_kind, _program.IsAboutGossip && isGossip ? GossipWeight : 1);
        }

        return isDue && Left > 0;
    }

    /// <param name="drop">Takes a waiting message away.</param>
    public void Strike(SimEvent simEvent, Func<Arrival, bool> drop)
    {
        var lengths = UsualMilliseconds;
        var moment =
            new Moment(_world, simEvent, drop, () => Duration.FromMilliseconds(_stage.Pick(lengths)));
        var possible = _program.Faults.Where(fault => fault.Fits(moment)).ToList();
        if (possible.Count == 0) return;

        var choice = _stage.Choose(possible.Count);
        var index = _stage.Aim?.ChooseFault(_kind, possible.ConvertAll(fault => fault.Name)) ?? choice.Value;
        _stage.Overrule(_gap, _passed - 1);
        _stage.Overrule(choice, index);

        var chosen = possible[index % possible.Count];
        lengths = chosen.Milliseconds ?? lengths;
        _stage.Story?.AddFault(_world.Now, $"{chosen.Name}, at {moment}");
        chosen.Strike(moment);
        Until = Instant.Later(Until, moment.Until);
        Left--;
        ChooseGap();
    }

    private void ChooseGap()
    {
        (_gap, _passed) = (_stage.Choose(GapMax), 0);
        // Until the aim finds its event, the trace says that none comes.
        _stage.Overrule(_gap, int.MaxValue);
    }
}
