using Hyperscale.Det.Sim.Checkers.Answers;
using Hyperscale.Det.Sim.Checkers.Beliefs;
using Hyperscale.Det.Sim.Checkers.Lasting;
using Hyperscale.Det.Sim.Checkers.Turns;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>All checkers, and the one that only notes situations.</summary>
public static class AllCheckers
{
    public static IReadOnlyList<Checker> Create() =>
    [
        // First, so that its trace has the step at which another rule ends the run.
        new VsrSpecification(),
        new CoreConservation(),
        new AttemptOnce(),
        new OneDatacenter(),
        .. OfOrder(),
        new PartsApart(),
        new FilesFirst(),
        new LeasedWork(),
        .. OfResources(),
        new FencesRise(),
        .. OfStoredData(),
        .. OfReplicas(),
        new FullDiskLeadsNobody(),
        new DisksAgree(),
        .. OfSubmissions(),
        new OneCompletion(),
        new StoredVerdicts(),
        new RightAnswer(),
        .. OfRetries(),
        new StopsWithoutGate(),
        new CutOffLoad(),
        new LatenciesOnce(),
        .. OfStatus(),
        .. OfEmergencies(),
        new NoDispatchAfterEnd(),
        new NoStartAfterEnd(),
        new JobRouting(),
        new MovesToLiving(),
        new BoundedQueues(),
        new OneAnswer(),
        new NodeInvariants(),
        new MembersAgree(),
        new FairSuspicion(),
        new RightBeliefs(),
        new HealthAgrees(),
        .. OfTurns(),
        .. OfLastingFaults(),
        new HostsReturn(),
        new PacedCatchUp(),
        new DetectedStop(),
        new Liveness(),
        new GoodputReturns(),
        new Convergence(),
        new Situations(),
    ];

    /// <summary>The rules that need not have seen a ledger's first entries.</summary>
    internal static Checker[] CreateForRebuilt() =>
    [
        new AttemptOnce(), new FilesFirst(), new OnePrimary(), new OneLease(), new SnapshotsWhole(),
        new MessagesWhole(), new MovesToLiving(), new BoundedQueues(), new OneAnswer(), new NodeInvariants(),
        new Liveness(), new Convergence(),
    ];

    /// <summary>Most rules take a ledger for one history. They are left out if the plan ends one.</summary>
    internal static IReadOnlyList<Checker> Fit(IReadOnlyList<Checker> checkers, Plan plan)
    {
        if (plan.Story is not >= HostStory.AllManagersMadeAnew) return checkers;
        var leftOut = Create().Where(one => one is not (HostsReturn or AttemptOnce or ValuesOnce or LeasedWork
            or OneDatacenter or SnapshotsWhole or MessagesWhole or BoundedQueues or OneAnswer
            or NodeInvariants or Liveness or OneJobPerKey)).Select(one => one.Name).ToHashSet();
        // Gates that were all made anew give the same job ids again.
        if (plan.Story == HostStory.AllGatesMadeAnew)
            leftOut.UnionWith([new AttemptOnce().Name, new OneDatacenter().Name]);
        return [.. checkers.Where(one => !leftOut.Contains(one.Name))];
    }

    private static Checker[] OfSubmissions() =>
    [
        new OneJobPerSubmission(), new OwnJob(), new OneJobPerKey(), new OwnKeys(), new TrueRefusals(),
        new WorkersFound(), new AllowedCommands(), new OwnCancels(),
    ];

    private static Checker[] OfEmergencies() =>
        [new TimelyStops(), new StopHolds(), new ErrorContained(), new TrueSharing()];

    private static Checker[] OfStatus() =>
        [new ProgressRises(), new TrueStatus(), new TrueDecisions()];

    private static Checker[] OfResources() =>
        [new ResourceGuards(), new LeaksContained(), new TrueReports(), new TrueStrain()];

    private static Checker[] OfStoredData() =>
    [
        new LogSurvives(), new AcknowledgedJobs(), new ArchivedJobs(), new OneHistory(),
        new CommittedSurvives(), new DirectoryWhole(), new SnapshotsWhole(), new MessagesWhole(),
        new SecretsErased(), new TrueReceipts(),
    ];

    private static Checker[] OfReplicas() =>
    [
        new OnePrimary(), new OneLease(), new ReplicasRise(), new RealAcknowledgements(), new SteadyIsQuiet(),
        new QuickRecovery(), new ReplicasRest(), new TrueReadiness(), new TrueProblems(),
        new FaultContained(), new TrueSeries(),
    ];

    private static Checker[] OfOrder() =>
    [
        new DependenciesFirst(), new LoadBetweenSteps(), new SameValues(), new StepsOnce(),
        new AfterFollowsLoad(),
        new AfterIsPrompt(),
    ];

    private static Checker[] OfRetries() =>
    [
        new Backoff(), new ValuesOnce(), new QuickHandover(),
        new DrainHolds(), new WithinTotal(), new WholeAgain(),
    ];

    private static Checker[] OfTurns() => [new JobsStart(), new SlotsTogether(), new KeptTurns()];

    private static Checker[] OfLastingFaults() =>
    [
        new LoadGoesOn(), new UsefulRetries(), new TrueReasons(), new HungDisks(),
        new BrokenWorkers(),
    ];
}
