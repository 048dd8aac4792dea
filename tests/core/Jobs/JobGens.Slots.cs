using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Jobs;

/// <content>The slots of a job with so many workflows.</content>
internal static partial class JobGens
{
    private static Gen<List<int>> Indices(int workflows) => Gen.Int[0, workflows - 1].List[0, 3]
        .Select(list => list.Distinct().Order().ToList());

    private static Gen<SlotOutcome> SlotOutcomeOf(int workflows) =>
        from state in Gen.Enum<SlotState>()
        from reason in Reason
        from indices in Indices(workflows)
        from attempts in Gen.Int[0, JobLimits.AttemptMax]
        from worker in Text
        from outcomes in AttemptOutcome.List[indices.Count]
        from earlier in Earlier.List[0, 2]
        from granted in Gen.Int[0, JobLimits.RetryBudgetMax]
        select new SlotOutcome(
            state,
            reason,
            [
                .. indices.Zip(
                    outcomes, (i, o) => new WorkflowResult(i, attempts, worker, o) { Earlier = earlier }),
            ])
        {
            RetriesGranted = granted,
        };

    private static Gen<List<WorkflowProgress>> ProgressOf(int workflows) =>
        from indices in Indices(workflows)
        from phase in Gen.Enum<WorkflowPhase>()
        from worker in Text
        from stats in AttemptStats.List[indices.Count]
        from reason in Text
        from wait in Wait.Null()
        from causes in Text.List[0, EarlierAttempt.CountMax]
        from granted in Gen.Int[0, JobLimits.RetryBudgetPerWorkflowMax]
        select indices.Zip(stats, (i, s) => new WorkflowProgress(i, phase, worker, s)
        {
            Reason = reason,
            Started = wait?.Until,
            Wait = wait,
            RetriesGranted = granted,
            RetryCauses = causes,
            Spans =
            [
                .. causes.Select((_, n) => new AttemptSpan(worker, wait?.Until, s.Ran, n)
                {
                    IsLost = n % 2 == 0,
                    IsHandedOver = n % 3 == 0,
                }),
            ],
        }).ToList();

    private static Gen<SlotExplanation> SlotExplanationOf(int workflows) =>
        from slot in Gen.Int[0, JobLimits.DatacentersMax - 1]
        from epoch in Gen.Int[0, JobLimits.EpochMax]
        from share in Gen.Int[0, JobLimits.RetryBudgetMax]
        from granted in Gen.Int[0, share]
        from isHeard in Gen.Bool
        from grants in Gen.Select(
            Gen.Int[0, workflows - 1], Gen.Int[2, JobLimits.AttemptMax], Text,
            (workflow, attempt, cause) => new RetryGrant(workflow, attempt, cause)).List[0, 4]
        from refusals in Gen.Select(
            Text, Reason, (name, reason) => new SlotRefusal(name, reason)).List[0, 3]
        select new SlotExplanation(slot, epoch, share, granted, isHeard, grants, refusals);

    private static Gen<SlotStatus> SlotStatusOf(int workflows) =>
        from slot in Gen.Int[0, JobLimits.DatacentersMax - 1]
        from datacenter in Text
        from phase in Gen.Enum<SlotPhase>()
        from reason in Reason
        from outcome in SlotOutcomeOf(workflows).Null()
        from progress in ProgressOf(workflows)
        from wait in Wait.Null()
        from silentFor in Duration.Nullable()
        from loadUntil in WallTime.Nullable()
        from isUnheard in Gen.Bool
        from isLate in Gen.Bool
        select new SlotStatus(slot, datacenter, phase, reason, outcome, progress)
        {
            Wait = wait,
            SilentFor = silentFor,
            LoadUntil = loadUntil,
            IsUnheard = isUnheard,
            IsLate = isLate,
        };
}
