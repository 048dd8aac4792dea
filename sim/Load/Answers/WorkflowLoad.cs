using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The attempts of one workflow, from all its workers and datacenters, beside its plan.</summary>
internal sealed class WorkflowLoad(JobSpec job, List<CountedAttempt> attempts)
{
    public List<CountedAttempt> Attempts => attempts;

    public WorkflowSpec Spec { get; } = attempts[0].Workflow;

    public LoadPlanned Plan => field ??= new(Spec);

    public IEnumerable<AttemptStats> Stats => attempts.Select(attempt => attempt.Stats);

    /// <summary>The steps of its load; empty for a plain request and for a script.</summary>
    public IEnumerable<StepSpec> Steps => Spec.Scenario?.Steps.Where(step => !step.IsSetup) ?? [];

    /// <summary>Whether every attempt has counted its iterations.</summary>
    public bool HasIterations => Stats.Any(one => one.Iterations is not null)
        && !Stats.Any(one => one is { Iterations: null, Requests: > 0 });

    public long UserTime => SumUnsent(unsent => unsent.UserTime);

    /// <summary>How many times its attempts were to make the load of the job file.</summary>
    public double Copies => attempts.DistinctBy(one => (one.Part, one.Index)).Sum(Weigh);

    /// <summary>Of a <c>rate</c> or of <c>iterations</c>. Each worker rounds its share, and with few users
    /// a datacenter's share follows theirs.</summary>
    public Interval PlannedRuns
    {
        get
        {
            var all = Spec.Rate is null ? Spec.Iterations ?? 0 : Plan.All;
            var rounding = attempts.DistinctBy(one => (one.Slot.Slot, one.Index)).Count()
                * (Spec.WarmUp is null ? 1 : 2);
            var byUsers = job.Datacenters.IsTotal && Spec.Vus is { } users ? rounding * all / users : 0;
            return Interval.Larger(0, ((Interval)(all * Copies)).Widen(rounding + byUsers));
        }
    }

    /// <summary>The thresholds that are about it, alone or with others.</summary>
    public IEnumerable<Threshold> Thresholds =>
        job.Thresholds.Where(one => (one.Workflow ?? Spec.Name) == Spec.Name);

    /// <summary>Whether a threshold would hold if the job had no other workflow.</summary>
    public bool? HoldsAlone(Threshold threshold) => new ThresholdModel(job, threshold, attempts).Holds;

    /// <summary>An attempt's share of the load that the job file has for the workflow.</summary>
    public double Weigh(CountedAttempt attempt) =>
        (job.Datacenters.IsTotal ? NumbersModel.WeighPart(job, attempt.Slot) : 1) / Spec.Part.Count;

    public long SumUnsent(Func<UnsentLoad, long> count) => Stats.Sum(one => count(one.Unsent ?? new()));

    public long SumIterations(Func<IterationStats, long> count) =>
        HasIterations ? Stats.Sum(one => count(one.Iterations ?? new())) : 0;

    public long SumStep(StepSpec step, Func<StepStats, long> count) =>
        Stats.SelectMany(one => one.Steps).Where(one => one.Name == step.Name).Sum(count);
}
