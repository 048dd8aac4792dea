using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A full cluster with waiting jobs. An operator stops them, or one of them meets a bug.</summary>
internal static class EmergencyPlans
{
    public const string Name = "emergencies";

    // The fifth job has no owner.
    private const int TeamCancelsMax = 5;

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly string[] Hosts = [PlannedTarget.StandardHost, "other.test"];
    private static readonly string[] Owners = ["ci", "shop"];

    // What gates, managers and workers do for one job.
    private static readonly string[] Deeds =
    [
        nameof(Message.ReserveSlot), nameof(Message.StartSlot), nameof(Message.SlotWanted),
        nameof(ClientResponse.Status), nameof(Message.SlotReserved), nameof(Message.SlotStarted),
        nameof(Message.StartAttempt), nameof(Message.SlotHeld), nameof(Message.SlotProgressed),
        nameof(Message.SlotFinished), nameof(NodeEffect.StartWorkload), nameof(Message.AttemptProgressed),
        nameof(Message.AttemptAccepted),
    ];

    public static readonly Profile Profile = Profile.Smoke with
    {
        Name = Name,
        About = "an operator stops many jobs under faults, or an error is planted in one job",
        Subject = [Probe.ManyJobsCancelled, Probe.NodeStartedAfterPlantedError],
        LedgerGroups = [1, 4, 8],
        HasMoodyTargets = false,
        GatesMax = 4,
        ManagersMax = 5,
    };

    /// <summary>Every third seed also has the faults of its families.</summary>
    public static bool IsQuiet(ulong seed) => seed % 3 != 0;

    public static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, Name);
        var small = plan.Topology.Datacenters
            .Select(one => one with { WorkerCores = [.. one.WorkerCores.Select(_ => rng.Pick([1, 2]))] });
        plan = plan with { Topology = plan.Topology with { Datacenters = [.. small] } };
        var count = plan.Topology.Datacenters.Sum(one => one.WorkerCores.Sum()) + (int)rng.Between(1, 4);
        var isStop = plan.Seed % 2 == 0;
        var length = Second * (isStop ? 25 : 7);
        var options = plan.Options;
        plan = plan with
        {
            Options = IsQuiet(plan.Seed)
                ? options with { Gate = GateConfig.Default, Manager = ManagerConfig.Default }
                : options,
            Targets = [.. Hosts.Select(host => PlannedTarget.Standard with { Host = host })],
            Operations =
                NumberBuilds([.. Enumerable.Range(0, count).Select(i => Submit(plan, i, length, rng))]),
        };
        // Beside a planted error, all other jobs must complete.
        var commands = new CommandPolicy { IsAllowed = !isStop || plan.Seed % 4 == 0 };
        var worker = plan.Options.Worker with { Commands = commands };
        plan = plan with { Options = plan.Options with { Worker = worker } };
        return isStop ? WithTeamCancels(WithStop(plan, rng)) : WithError(plan, rng);
    }

    private static Plan WithStop(Plan plan, Rng rng)
    {
        var at = rng.Between(Second * 14, Second * 18);
        var names = WorldNames.Of(plan.Topology).ToList();
        var gates = names.FindAll(name => name.StartsWith("gate-", StringComparison.Ordinal));
        var managers = names.FindAll(name => name.StartsWith("dc-a/manager-", StringComparison.Ordinal));
        var before = at - rng.Between(Duration.Zero, Second * 3);
        PlannedFault? fault = (plan.Seed / 2 % 5) switch
        {
            0 => new PlannedFault.StopLoad(at, at + Second, rng.Pick(managers)),
            1 => new PlannedFault.Pause(before, rng.Pick(gates), Second * 10),
            2 => new PlannedFault.Partition(before, plan.FaultsEnd, gates, managers, OneWay: false),
            _ => null,
        };
        if (fault is not null) plan = plan with { Faults = [.. plan.Faults, fault] };
        if (fault is PlannedFault.StopLoad) return plan;
        if (plan.Seed / 2 % 5 == 3)
            return plan with { Faults = [.. plan.Faults, .. AskAfterTrouble(plan, rng)] };
        var stop = new PlannedOperation.CancelAll(
            at, Client: 0, rng.Chance(1, 3) ? Hosts[0] : null, rng.Chance(1, 3) ? Owners[0] : null);
        // A search pauses after this trial.
        var trial = Submit(plan, index: 0, Second, rng);
        var name = TrialNames.Of("search");
        trial = trial with { At = Second * 3, Job = trial.Job with { Name = name }, Key = null };
        return plan with { Operations = [.. plan.Operations, trial, stop] };
    }

    /// <summary>A team that may cancel only its own jobs tries the first few, whoever owns them.</summary>
    private static Plan WithTeamCancels(Plan plan)
    {
        var team = Owners[0];
        // The rule of a stop expects that nobody else frees cores.
        var hasStop = plan.Operations.OfType<PlannedOperation.CancelAll>().Any();
        var cancels = new List<PlannedOperation>();
        foreach (var (index, operation) in plan.Operations.Take(TeamCancelsMax).Index())
        {
            if (operation is not PlannedOperation.Submit submit) continue;
            if (hasStop && submit.Job.Owner == team) continue;
            cancels.Add(new PlannedOperation.Cancel(Second * (10 + index), Client: 0, index) { Team = team });
        }

        return plan with { Operations = [.. plan.Operations, .. cancels] };
    }

    /// <summary>An operator runs <c>stop-load</c> on a manager that is cut off since before the jobs, or that
    /// has just started again. It may have led, and another one may be with it.</summary>
    private static IEnumerable<PlannedFault> AskAfterTrouble(Plan plan, Rng rng)
    {
        var names = WorldNames.Of(plan.Topology).ToList();
        var datacenter = plan.Topology.Datacenters.MaxBy(one => one.Managers)!;
        var managers =
            names.FindAll(name => name.StartsWith($"{datacenter.Name}/manager-", StringComparison.Ordinal));
        // The second one leads first.
        var asked = rng.Chance(2, 3) ? managers[1 % managers.Count] : rng.Pick(managers);
        // A leader that is cut off gives up after some seconds, and the command asks for longer.
        var at = rng.Between(Second * 7, Second * 9);
        var (from, until) = (at - rng.Between(Second * 4, Second * 6), at + rng.Between(Second, Second * 15));
        List<string> apart =
            [.. managers.Where(one => one != asked).Take((managers.Count - 3) / 2).Append(asked)];
        yield return rng.Chance(2, 3)
            ? new PlannedFault.Partition(from, until, apart, [.. names.Except(apart)], OneWay: false)
            : new PlannedFault.Crash(
                from, asked, CrashPoint.Anywhere, CrashExtent.Process,
                at - from - rng.Between(Second / 20, Second));
        yield return new PlannedFault.StopLoad(at, at + Second, asked);
    }

    private static Plan WithError(Plan plan, Rng rng)
    {
        // They take turns, so that a few seeds have them all.
        var deed = Deeds[plan.Seed / 2 % (ulong)Deeds.Length];
        var job = rng.Pick([.. plan.Operations.OfType<PlannedOperation.Submit>()]).Job.Name;
        var error = new PlannedFault.PlantedError(Second, job, deed, rng.Between(Second / 10, Second * 3))
        {
            FollowsAnother = rng.Chance(1, 2),
        };
        return plan with
        {
            Faults = [.. plan.Faults, error],
            Operations = [.. plan.Operations, new PlannedOperation.ClusterStatus(Second * 29, Client: 0)],
        };
    }

    /// <summary>Each team counts its own builds, so the teams use the same keys.</summary>
    private static List<PlannedOperation> NumberBuilds(List<PlannedOperation.Submit> submissions)
    {
        var numbered = new List<PlannedOperation>();
        foreach (var submit in submissions)
        {
            var build = submissions.Take(numbered.Count).Count(other => other.Job.Owner == submit.Job.Owner);
            // A key without a token would count for every team.
            var key = submit.Job.IsAnonymous ? $"anonymous-{build}" : $"build-{build}";
            numbered.Add(submit with { Key = key });
        }

        return numbered;
    }

    private static PlannedOperation.Submit Submit(Plan plan, int index, Duration length, Rng rng)
    {
        var kind = rng.Chance(1, 8) ? WorkflowKind.Exec : WorkflowKind.Http;
        var datacenters = rng.Chance(1, 4) ? plan.Topology.Datacenters.Count : 1;
        var job = new PlannedJob(
            $"job-{index}", datacenters, [], [], null, null, null, [new(kind, 1, length, Second * 10, [])])
        {
            Target = rng.Pick(Hosts),
            Owner = rng.Pick(Owners),
            Before = rng.Chance(1, 6) ? Second : null,
            After = rng.Chance(1, 6) ? Second : null,
        };
        if (index % 5 == 4) job = job with { Owner = null, IsAnonymous = true };
        return new((Second * 6) + (Second * index / 4), Client: 0, job, Watches: true);
    }
}
