using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws faults that stay. They spare a quorum of gates, so that jobs can go on.</summary>
internal sealed class LastingStrikes(Plan plan, Rng rng)
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly List<string> _all = [.. WorldNames.Of(plan.Topology)];

    private List<string> Gates => Named("gate-");

    private string First => plan.Topology.Datacenters[0].Name;

    public List<PlannedFault> Draw()
    {
        var at = rng.Between(Second * 12, Second * 30);
        return rng.Chance(4, 5) ? DrawLasting(at) : DrawRestart(at);
    }

    /// <summary>Hits a gate, managers, a worker, all workers of a datacenter, or all of it.</summary>
    public List<PlannedFault> DrawLasting(Duration at)
    {
        var datacenter = rng.Pick(plan.Topology.Datacenters);
        var (managers, workers) = (Named($"{datacenter.Name}/manager-"), Named($"{datacenter.Name}/worker-"));
        List<string> nodes = [.. managers, .. workers];
        var largest = workers[datacenter.WorkerCores.Index().MaxBy(one => one.Item).Index];
        return rng.Below(12) switch
        {
            0 when Outsider(Gates) is { } gate => Down(at, [gate]),
            1 or 2 when Outsider(Gates) is { } gate =>
                Cut(at, [gate], rng.Pick([Named("/"), nodes, [rng.Pick(managers)], Gates])),
            3 when Outsider(managers) is { } manager => Down(at, [manager]),
            4 or 5 when Outsider(managers) is { } manager =>
                Cut(at, [manager], rng.Pick([Gates, Gates, workers, [largest], managers])),
            6 => Cut(at, nodes, Gates),
            7 => Cut(at, rng.Pick([workers, [largest]]), managers),
            8 when Outsider(managers) is { } spared => Down(at, [.. managers.Except([spared])]),
            var kind => Down(at, kind % 3 == 2 ? nodes : kind % 3 == 1 ? workers : [largest]),
        };
    }

    /// <summary>Only a disk that its ledger can spare hangs.</summary>
    public PlannedFault DrawDefect(Duration at)
    {
        var defect = rng.Pick(Enum.GetValues<Defect>());
        var ledger = rng.Pick([Gates, Named($"{rng.Pick(plan.Topology.Datacenters).Name}/manager-")]);
        return defect switch
        {
            Defect.HungDisk when Outsider(ledger) is { } member => new(at, member, defect),
            Defect.HungDisk or Defect.Unreadable =>
                new(at, rng.Pick([.. Gates, .. Named("/")]), Defect.Unreadable),
            _ => new PlannedFault.HalfBroken(at / 4, rng.Pick(Named("/worker-")), defect),
        };
    }

    /// <summary>The workers of each datacenter stop in order, and are back before the next ones stop.
    /// </summary>
    public List<PlannedFault> RestartWorkersInTurn(Duration at) =>
        RestartWorkers(at, plan.Topology.Datacenters.Select(datacenter => datacenter.Name));

    public List<PlannedFault> RestartWorkersTwice(Duration at) => RestartWorkers(at, [First, First]);

    public List<PlannedFault> RestartDatacenter(Duration at) => Restart(at, Named($"{First}/"));

    public List<PlannedFault> LoseFirstWorker(Duration at) => Down(at, [Named($"{First}/worker-")[0]]);

    /// <summary>The gates hear no more of the first datacenter.</summary>
    public List<PlannedFault> Silence(Duration at) => rng.Chance(1, 2)
        ? Cut(at, Named($"{First}/"), Gates)
        : Kill(at, Named($"{First}/"));

    /// <summary>The managers that lead the first view lose the gates.</summary>
    public List<PlannedFault> CutOffFirstLeaders(Duration at) => Cut(at, Named("/manager-2"), Gates);

    /// <summary>The gates still hear the first datacenter, but it does not hear them.</summary>
    public List<PlannedFault> Deafen(Duration at) => CutOneWay(at, Gates, Named($"{First}/"));

    public List<PlannedFault> DeafenFirstWorker(Duration at) =>
        CutOneWay(at, Named($"{First}/manager-"), [Named($"{First}/worker-")[0]]);

    /// <summary>The manager that leads the first datacenter loses both of its backups.</summary>
    public List<PlannedFault> LoseQuorum(Duration at) =>
        Kill(at, [$"{First}/manager-1", $"{First}/manager-3"]);

    /// <summary>A host comes back at once, or a datacenter dies and the gates forget what they showed.
    /// </summary>
    private List<PlannedFault> DrawRestart(Duration at)
    {
        var nodes = Named($"{rng.Pick(plan.Topology.Datacenters).Name}/");
        return rng.Below(3) switch
        {
            0 => Restart(at, nodes),
            1 => Restart(at, nodes.FindAll(WorldNames.IsWorker)),
            _ => [.. Kill(at, nodes), .. Restart(at + (Second * 12), Gates)],
        };
    }

    private static List<PlannedFault> CutOneWay(Duration at, List<string> from, List<string> to) =>
        [new PlannedFault.Partition(at, at, from, to, OneWay: true) { Stays = true }];

    private static List<PlannedFault> Kill(Duration at, List<string> nodes) =>
        [.. nodes.Select(node => new PlannedFault.StaysDown(at, node))];

    private static List<PlannedFault> Restart(Duration at, List<string> nodes) =>
    [
        .. from node in nodes
           select new PlannedFault.Crash(at, node, CrashPoint.Anywhere, CrashExtent.Process, Second * 2)
           {
               PartOf = FaultFamily.StaysDown,
           },
    ];

    private List<PlannedFault> RestartWorkers(Duration at, IEnumerable<string> datacenters) =>
    [
        .. from turn in datacenters.Index()
           from worker in Named($"{turn.Item}/worker-")
           select new PlannedFault.Stop(at + (Second * 13 * turn.Index), worker, Second * 5, Second * 5)
           {
               PartOf = FaultFamily.StaysDown,
           },
    ];

    /// <summary>The one member of a ledger that faults may take for good; null if it needs all.</summary>
    private string? Outsider(List<string> members) =>
        members.Count < 3 ? null : Rng.Stream(plan.Seed, "outsider", members[0]).Pick(members);

    private List<PlannedFault> Down(Duration at, List<string> nodes)
    {
        var how = rng.Pick(Enum.GetValues<Outage>());
        if (how == Outage.Drained && !nodes.TrueForAll(WorldNames.IsWorker)) how = Outage.Dead;
        var upFor = how == Outage.Restarting ? Second * rng.Pick([1, 4, 8, 20]) : default;
        return [.. nodes.Select(node => new PlannedFault.StaysDown(at, node) { How = how, UpFor = upFor })];
    }

    private List<PlannedFault> Cut(Duration at, List<string> side, List<string> others)
    {
        others = [.. others.Except(side)];
        if (rng.Chance(1, 2)) (side, others) = (others, side);
        return [new PlannedFault.Partition(at, at, side, others, OneWay: rng.Chance(1, 3)) { Stays = true }];
    }

    private List<string> Named(string part) =>
        _all.FindAll(name => name.Contains(part, StringComparison.Ordinal));
}
