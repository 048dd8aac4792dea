using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Load.Answers;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>Compares one answer about an ended job with the models: its attempts, its retries, its end, and
/// then the report that follows from these.</summary>
internal sealed partial class JobJudge(RightAnswer rule, JobStatus job)
{
    // The gate stores the last numbers of a datacenter just before the job's end.
    private static readonly Duration StoredWithin = Duration.FromMilliseconds(500);
    private static readonly Duration SavedWithin = Duration.FromSeconds(8);

    private readonly List<Interval> _gaps = [];
    private long _lacking;

    public JobStatus Job => job;

    public World World => rule.World;

    public JobRecorder Recorder => rule;

    public JobHistory History { get; } = rule.GetHistory(job.Id);

    public Differences Found { get; } = new();

    public required Instant AskedAt { get; init; }

    /// <summary>Whether a planted error in the job has stopped a node.</summary>
    public required bool IsBroken { get; init; }

    /// <summary>Whether a node of an earlier release has met the job. It tells less.</summary>
    public required bool HasOlderBuild { get; init; }

    /// <summary>Whether the clock of a node has jumped or drifts.</summary>
    public bool HasWrongClock =>
        World.Faults.Hits.FindFirst(Harm.Clocks, World.Now, World.Now, Scope.Cluster) is not null;

    public RetriesModel Retries => field ??= new(job.Spec, World.Plan.Options.Gate.RetryBudget, History);

    public Instant FindCalmStart(Instant from, Scope scope) => rule.FindCalmStart(from, scope);

    public bool HasHeir(SlotStatus slot) => job.Slots.Any(one => one.Moved?.From == slot.Slot);

    // A status cannot tell the order of a result and an end in the same millisecond.
    public bool IsLate(SlotStatus slot) => slot.IsLate || History[History.FindKey(job.Id, slot.Slot)].IsLate;

    /// <summary>Returns the report that users get; null if an earlier release has judged the job.</summary>
    public ReportJson? Compare(CompletionReason? completion)
    {
        var truth = job with { Slots = [.. job.Slots.Select(CompareSlot)] };
        if (HasOlderBuild) return null;
        new EndModel(this).Compare(completion);
        var told = ReportJson.Of(job);
        CompareDoubts(told);
        CompareDecisions(told);
        Found.Subject = "the result";
        Found.Compare("retried workflows", told.Repeats.Count, _gaps.Count);
        foreach (var (repeat, gap) in told.Repeats.Zip(_gaps)) Found.Compare("a gap", repeat.GapSeconds, gap);
        var result = new ResultModel(truth, Found)
        {
            LoggedLoss = name => LoggedLateness.Measure(World, job, name),
        };
        result.Compare(told);
        return told;
    }

    /// <summary>Returns the slot with the true numbers of its attempts.</summary>
    private SlotStatus CompareSlot(SlotStatus slot)
    {
        var models = job.Spec.Workflows.Select((_, index) => new AttemptsModel(this, slot, index)).ToList();
        var counted = slot.Outcome?.Workflows.Sum(result =>
            result.Outcome.Stats.Requests + result.Earlier.Sum(earlier => earlier.Stats.Requests))
            ?? slot.Workflows.Sum(progress => progress.Stats.Requests);
        _lacking += models.Sum(model => model.Made) - counted;
        Found.Subject = $"slot {slot.Slot} in {slot.Datacenter}";
        if (!HasOlderBuild) CompareUnknownWorkflows(slot, models);
        _gaps.AddRange(
            from result in slot.Outcome?.Workflows ?? []
            where result.Attempts > 1 && slot.Moved?.Workflows[result.Workflow].IsDone != true
            select HasHeir(slot)
                ? new Interval(0, double.MaxValue)
                : models[result.Workflow].MeasureGaps(result));
        if (slot.Outcome is null || HasHeir(slot))
        {
            var made = models.Sum(model => model.Made);
            Found.Compare("requests", counted, new Interval(HasOlderBuild ? 0 : CountKept(slot), made));
            foreach (var result in HasOlderBuild ? [] : slot.Outcome?.Workflows ?? [])
            {
                models[result.Workflow].CompareRuns(result);
                if (IsInPlan(slot)) models[result.Workflow].CompareUnknown(result);
            }

            return slot;
        }

        var results = slot.Outcome.Workflows;
        var real = results.Select(result => models[result.Workflow].Compare(result)).ToList();
        foreach (var result in results.Where(_ => !HasOlderBuild && IsInPlan(slot)))
            models[result.Workflow].CompareUnknown(result);
        CompareState(slot, models);
        // The first worker of a workflow has the steps and the timelines of all, so they cannot be mixed.
        return real.Contains(null) ? slot : slot with { Outcome = slot.Outcome with { Workflows = real! } };
    }

    /// <summary>A status never shows 0 for lost requests that the target has counted. It shows the numbers of
    /// a workflow that has completed at once.</summary>
    private void CompareUnknownWorkflows(SlotStatus slot, List<AttemptsModel> models)
    {
        var unknown = UnknownLoad.ListWorkflows(job, slot);
        foreach (var (index, model) in models.Index())
        {
            var result = slot.Outcome?.Workflows.FirstOrDefault(result => result.Workflow == index);
            var progress = slot.Workflows.FirstOrDefault(progress => progress.Workflow == index);
            var shown = (result?.Stats ?? progress?.Stats)?.Requests ?? 0;
            var isLost = slot.Outcome is null || result?.Outcome.State == AttemptState.Lost;
            // A manager that has started again knows the age of an attempt only from its clock.
            var hidesRequests = isLost && shown == 0 && model.Made > 0 && !HasWrongClock;
            var isWhole = result is { Attempts: 1, Outcome.State: AttemptState.Completed };
            if (hidesRequests && !unknown.Contains(index))
                Found.Add($"shows the {model.Made} requests of workflow {index} as 0");
            if (isWhole && unknown.Contains(index)) Found.Add($"hides the numbers of workflow {index}");
        }
    }

    private bool IsInPlan(SlotStatus slot) =>
        job.Slots.Last(one => one.Part == slot.Part).Outcome?.State == SlotState.Completed;

    /// <summary>The requests that the leading gate has taken from a datacenter without a result. Another
    /// gate may have only older ones.</summary>
    private long CountKept(SlotStatus slot)
    {
        var taken = History[History.FindKey(job.Id, slot.Slot)].Taken;
        if (job.State != JobState.Completed) return 0;
        if (HasHeir(slot))
            return taken.Where(one => one.Term == rule.GetTerm("") || IsSaved(one.At))
                .Select(one => one.Requests).DefaultIfEmpty().Max();
        var end = job.After is null ? History.EndedAt : Instant.Zero;
        var last = taken.FindLastIndex(one =>
            one.Term == rule.GetTerm("") && !one.WasBusy && one.At + StoredWithin <= end);
        return last < 0 ? 0 : taken[last..].Min(one => one.Requests);

        // A gate saves the last report of a part that has fallen silent.
        bool IsSaved(Instant at) => !taken.Exists(one => one.At > at && one.At <= at + SavedWithin)
            && World.Faults.Hits.FindFirst(Harm.Nodes, at, at + SavedWithin, Scope.Gates) is null;
    }

    /// <summary>A slot completes with all its workflows. It fails if one gets no further attempt.</summary>
    private void CompareState(SlotStatus slot, List<AttemptsModel> models)
    {
        var (state, reason, results) = slot.Outcome!;
        Found.Subject = $"slot {slot.Slot} in {slot.Datacenter}, {state} ({reason}),";
        var completed = results.Count(result => result.Outcome.State == AttemptState.Completed);
        var untold = models.Where((_, index) => results.All(result => result.Workflow != index));
        Found.Compare("requests of workflows without a result", 0, untold.Sum(model => model.Made));
        var mayBeStopped = IsBroken || rule.HasLoadStop(slot.Datacenter)
            || (job.Spec.StopWithoutGate ?? World.Plan.Options.Gate.Capacity.JobStopWithoutGate) is not null
            || job.Spec.Datacenters.MovesOnLoss;
        if (IsPossible(state)) return;

        var right = Enum.GetValues<SlotState>().Where(IsPossible).Select(one => $"{one}");
        var expected = string.Join(" or ", right.DefaultIfEmpty("that it goes on, with a retry if needed"));
        Found.Add(
            $"has the wrong state; right is {expected}. {completed} of {models.Count} workflows completed");

        bool IsPossible(SlotState end) => end switch
        {
            SlotState.Completed => completed == models.Count,
            SlotState.Failed => completed < models.Count && (results.Any(EndsForGood)
                || IsBroken
                || (mayBeStopped && results.Any(one => one.Outcome.State == AttemptState.Cancelled))),
            // A gate stops the load before its disk has the cancellation, and may then lose that.
            SlotState.Cancelled => mayBeStopped || slot.IsLate || job.State == JobState.Cancelled
                || History is { IsCancelAsked: true, IsCancelPromised: false },
        };

        bool EndsForGood(WorkflowResult result) =>
            result.Outcome.State is not (AttemptState.Completed or AttemptState.Cancelled)
            && (models[result.Workflow].MayRetry(result.Attempts, result.Outcome.State) != true
                || Retries.MayDeny(History.FindKey(job.Id, slot.Slot), result.Workflow, job));
    }

    /// <summary>A result says that requests may be missing if some are, and not if nothing was lost.
    /// </summary>
    private void CompareDoubts(ReportJson told)
    {
        Found.Subject = $"the result, which lacks {_lacking} requests that the target has counted,";
        var isSaid = told.Coverage.IsPartlyUnknown
            || (job.State != JobState.Completed && told.Totals.Requests > 0)
            || told.Notes.Any(note => note.Contains("missing", StringComparison.Ordinal));
        if (_lacking > 0 && !isSaid) Found.Add($"does not say so: {string.Join("; ", told.Notes)}");
        if (_lacking > 0 && told.Coverage.IsPartlyUnknown && told.Totals is { Requests: 0, IsUnknown: false })
            Found.Add("shows them as 0");
        var retried = job.Slots.Where(slot => slot is { Moved: null, IsLate: false } && !HasHeir(slot))
            .SelectMany(slot => slot.Outcome?.Workflows ?? [])
            .Where(one => one.Attempts > 1 && job.Spec.Workflows[one.Workflow].MakesLoad);
        if (retried.Any()
            && !told.Notes.Any(note => note.Contains("attempt", StringComparison.OrdinalIgnoreCase)))
            Found.Add($"has no note on its retries: {string.Join("; ", told.Notes)}");
        var isWhole = job.Slots.All(slot => slot.Outcome?.State == SlotState.Completed
            && slot.Outcome.Workflows.All(result => result.Attempts == 1));
        if (isWhole && told.Coverage.IsPartlyUnknown) Found.Add("doubts its numbers");
    }

    private void CompareDecisions(ReportJson told)
    {
        var notes = string.Join('\n', (told.Decisions ?? []).Select(note => note.Text));
        Found.Subject = $"the result, which tells '{notes}',";
        var line = RetriesLine().Match(notes).Groups;
        var used = ReadNumber(line["used"]);
        Found.Compare("used retries", used, Retries.CountUsed(job));
        if (line["all"].Success) Found.CompareExactly("the budget", ReadNumber(line["all"]), Retries.Budget);
        if (line["left"].Success)
            Found.CompareExactly("the retries left", ReadNumber(line["left"]), Retries.Budget - used);
        if (line["each"].Success)
            Found.CompareExactly("a workflow's budget", ReadNumber(line["each"]), Retries.WorkflowBudget);

        var completed = job.Slots.Count(slot => slot.Outcome?.State == SlotState.Completed && !HasHeir(slot));
        var isPartial = job.State == JobState.Completed && completed < job.Spec.Datacenters.Count;
        Found.Compare(
            "the datacenters of best effort",
            ReadNumber(BestEffortLine().Match(notes).Groups[1]),
            isPartial ? completed : 0);

        static int ReadNumber(Group digits) =>
            digits.Success ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;
    }

    [GeneratedRegex(@"retries: (workflow .* its limit of (?<each>\d+), and the job )?"
        + @"(?<used>\d+) of (?<all>\d+)( used, (?<left>\d+) left; a workflow may use (?<each>\d+))?")]
    private static partial Regex RetriesLine();

    [GeneratedRegex(@"completed with (\d+) of \d+ datacenters, and left out")]
    private static partial Regex BestEffortLine();
}
