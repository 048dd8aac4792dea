using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>A datacenter chosen for a slot.</summary>
/// <param name="IsDoubtful">It refused the slot before, or lacks workers for one of its workflows.</param>
public sealed record Placement(DatacenterView Datacenter, bool IsDoubtful);

/// <summary>Chooses datacenters for slots.</summary>
public static class SlotPlacement
{
    /// <summary>Whether the job allows this datacenter at all.</summary>
    public static bool IsEligible(JobSpec spec, string datacenter) =>
        spec.Datacenters.Only.Count == 0 || spec.Datacenters.Only.Contains(datacenter);

    /// <summary>The only datacenter for a slot whose share names one; else null.</summary>
    public static string? HomeOf(LedgerJob job, LedgerSlot slot) =>
        job.Spec.Datacenters.Shares.ElementAtOrDefault(slot.Slot)?.Datacenter;

    /// <summary>The job as routing must see it for this slot.</summary>
    public static JobSpec Routed(LedgerJob job, LedgerSlot slot) =>
        slot.Moved is not null ? job.Spec with { Datacenters = job.Spec.Datacenters.AnyOne() }
        : HomeOf(job, slot) is { } home ? job.Spec with { Datacenters = new(1, [], [home]) }
        : job.Spec;

    /// <summary>Whether the datacenter lacks the workers for one of the job's workflows.</summary>
    public static bool IsTooSmall(DatacenterView datacenter, JobSpec spec) =>
        IsTooSmall(datacenter, NeedsOf(spec));

    /// <summary>The best datacenter for a slot; null when none is left.</summary>
    /// <remarks>The order is the ranking, with two exceptions: datacenters that refused the slot come later,
    /// the oldest refusal first, and those without the workers for it come last.</remarks>
    /// <param name="used">Datacenters that other slots of the job have or are about to have.</param>
    /// <param name="ranking">Datacenters that the job can use, best first.</param>
    public static Placement? Choose(
        JobSpec spec,
        IReadOnlyList<SlotRefusal> refusals,
        IReadOnlyCollection<string> used,
        IReadOnlyList<DatacenterView> datacenters,
        IReadOnlyList<string> ranking)
    {
        var needs = NeedsOf(spec);
        Placement? best = null;
        (bool IsTooSmall, int Refusal) bestStands = default;
        foreach (var name in ranking)
        {
            if (used.Contains(name) || datacenters.FirstOrDefault(dc => dc.Name == name) is not { } there)
                continue;
            var stands = (IsTooSmall: IsTooSmall(there, needs), Refusal: RefusalOf(refusals, name));
            if (best is not null && stands.CompareTo(bestStands) >= 0) continue;
            best = new Placement(there, stands.IsTooSmall || stands.Refusal >= 0);
            bestStands = stands;
        }

        return best;
    }

    /// <summary>The best datacenters for the first slots of a new job, as many as are available.</summary>
    public static IReadOnlyList<string> ChooseFirst(
        JobSpec spec, IReadOnlyList<DatacenterView> datacenters, IReadOnlyList<string> ranking)
    {
        var chosen = spec.Datacenters.Named.ToList();
        while (chosen.Count < spec.Datacenters.Count
            && Choose(spec, [], chosen, datacenters, ranking) is { } best)
            chosen.Add(best.Datacenter.Name);
        return chosen;
    }

    /// <summary>The fault of a job that can never start, because too few datacenters have the workers for it
    /// or could have them; else null.</summary>
    public static JobFault? TooLarge(JobSpec spec, int minDcs, IReadOnlyList<DatacenterView> datacenters)
    {
        if (spec.Datacenters.Shares.Count > 0) spec = spec with { Datacenters = spec.Datacenters.AtStart() };
        var eligible = datacenters.Where(dc => IsEligible(spec, dc.Name)).ToList();
        var fit = eligible.Count(dc => !IsTooSmall(dc, NeedsOf(spec)));
        if (eligible.Count < minDcs || fit >= minDcs) return null;
        var worst = spec.Workflows.MinBy(workflow => (
            eligible.Count(dc => !IsTooSmall(dc, [CoreNeed.Of(workflow)])), -workflow.Cores))!;
        var need = CoreNeed.Of(worst);
        var index = spec.Workflows.TakeWhile(workflow => workflow != worst).Count(w => w.Part.Index == 0);
        var (field, text) = need.Workers > 1
            ? ("workers", TooFew())
            : ("cores", TooSmall());
        return new JobFault($"$.workflows[{index}].{field}", JobLimits.Clip(text));

        string TooSmall()
        {
            var lack = fit == 0
                ? "no worker is large enough"
                : $"the job needs {minDcs} datacenters with a large enough worker; there are {fit}";
            var sizes = string.Join(", ", eligible.Select(dc => $"{dc.Name} {dc.LargestWorkerCores}"));
            return $"{lack}: workflow {worst.Name} needs {need.Cores} cores; the largest workers have: "
                + sizes;
        }

        string TooFew()
        {
            var lack = fit == 0
                ? "no datacenter has enough workers"
                : $"the job needs {minDcs} datacenters with enough workers; there are {fit}";
            var counts = string.Join(", ", eligible.Select(dc => $"{dc.Name} {dc.WorkersWith(need.Cores)}"));
            return $"{lack}: workflow {worst.Name} needs {need}; there are: {counts}";
        }
    }

    private static List<CoreNeed> NeedsOf(JobSpec spec) =>
        [.. spec.Workflows.Where(workflow => workflow.Part.Index == 0).Select(CoreNeed.Of)];

    private static bool IsTooSmall(DatacenterView dc, List<CoreNeed> needs) =>
        dc is { IsFresh: true, IsGathering: false, Workers: > 0 }
        && needs.Any(need => dc.WorkersWith(need.Cores) < need.Workers);

    private static int RefusalOf(IReadOnlyList<SlotRefusal> refusals, string datacenter)
    {
        for (var i = 0; i < refusals.Count; i++)
            if (refusals[i].Datacenter == datacenter) return i;
        return -1;
    }
}
