using System.Globalization;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs;

/// <summary>The highest load on a job's target at one time, from all datacenters together.</summary>
/// <remarks>Assumes that every workflow starts as early as possible and runs for its full duration, with its
/// highest load.</remarks>
/// <param name="Rate">Requests per second, or runs through the steps; zero if no workflow has a rate.</param>
/// <param name="Vus">Virtual users; zero when the job has none.</param>
/// <param name="Text">The load as text.</param>
public sealed record TargetLoad(RequestRate Rate, long Vus, string Text)
{
    /// <summary>Null if no workflow of the job has a known load.</summary>
    public static TargetLoad? Of(JobSpec spec)
    {
        // The parts of a workflow share its load, so it counts once.
        var workflows = spec.Workflows.Where(workflow => workflow.Part.Index == 0).ToList();
        var known = workflows.Where(IsKnown).ToList();
        if (known.Count == 0) return null;
        var moments = MomentsOf(spec.Workflows);
        var units = known.Select(Unit.Of).Distinct().Order().ToList();
        var each = units.Select(unit => moments.Max(unit.SumOf)).ToList();
        var isSteady = known.All(workflow => workflow.Stages.Count == 0)
            && units.Zip(each).All(one => one.First.SumOf(known) == one.Second);
        var isTogether = units.Count == 1
            || moments.Any(running => units.All(unit => unit.SumOf(running) > 0));
        var count = spec.Datacenters.Copies;
        var targets = known.Select(workflow => workflow.Http?.Url ?? workflow.Tool?.Url).OfType<string>()
            .Select(WorkflowUrls.FindOrigin).Distinct(StringComparer.OrdinalIgnoreCase).Count();

        var numbers = string.Join(" and ", units.Zip(each, (unit, level) => unit.Number(level)));
        var text = (isSteady ? "" : "at most ")
            + string.Join(" and ", units.Zip(each, (unit, level) => unit.Described(level * count)))
            + (targets <= 1 ? " on the target" : $" on {targets} targets together")
            + (count == 1 ? "" : $" in all ({numbers} in each of {count} datacenters)")
            + (spec.Datacenters is { IsTotal: true, Count: > 1 } ? $" in all ({spec.Datacenters.Split})" : "")
            + (isTogether ? "" : ", not at the same time")
            + IterationsOf(workflows, count)
            + (known.Count == workflows.Count ? ""
                : workflows.Exists(workflow => workflow.Tool is not null && !IsKnown(workflow))
                    ? "; scripts with a load of their own add to it"
                    : "; exec workflows can add to it");
        return new TargetLoad(
            new RequestRate(moments.Max(running => running.Sum(w => w.Rate?.Thousandths ?? 0)) * count),
            moments.Max(running => running.Sum(w => (long)(w.Vus ?? 0))) * count,
            text);
    }

    private static string IterationsOf(List<WorkflowSpec> workflows, int datacenters)
    {
        var counted = workflows.FindAll(workflow => workflow.Iterations is not null);
        if (counted.Count == 0) return "";
        var all = counted.Sum(workflow => workflow.Iterations!.Value) * datacenters;
        return string.Create(CultureInfo.InvariantCulture, $"; {all} iteration{(all == 1 ? "" : "s")} in all")
            + (counted.Count == workflows.Count ? "" : " in the workflows that count them");
    }

    // A script of a load tool can have its own.
    private static bool IsKnown(WorkflowSpec workflow) =>
        workflow.Kind != WorkflowKind.Exec && (workflow.Vus is not null || workflow.Rate is not null);

    // The load only rises when a workflow starts, so look only at what runs at these moments.
    private static List<List<WorkflowSpec>> MomentsOf(IReadOnlyList<WorkflowSpec> workflows)
    {
        var ends = JobShape.EndsOf(workflows, workflow => workflow.Duration);
        var starts = ends.Select((end, i) => end - workflows[i].Duration).ToList();
        return
        [
            .. starts.Distinct().Select(now => workflows
                .Where((workflow, i) => starts[i] <= now && now < ends[i] && workflow.Part.Index == 0)
                .ToList()),
        ];
    }

    /// <summary>What a load is counted in: requests, runs through some steps, or virtual users.</summary>
    private readonly record struct Unit(bool IsUsers, int Steps, bool HasLoops = false) : IComparable<Unit>
    {
        public static Unit Of(WorkflowSpec workflow) => workflow.Rate is null
            ? new Unit(true, 0)
            : new(false, StepsOf(workflow.Scenario), workflow.Scenario?.Steps.Any(IsLooped) == true);

        // A group that is only timed, parallel or conditional sends its steps once.
        private static bool IsLooped(StepSpec step) =>
            !step.IsSetup && step.Loops.Any(loop => loop.HasRounds);

        // Of each choice, the longest list counts.
        private static int StepsOf(ScenarioSpec? scenario) =>
            scenario?.Steps.Where(step => !step.IsSetup).GroupBy(step => step.Branch?.Choice).Sum(choice =>
                choice.GroupBy(step => step.Branch?.List)
                .Max(list => list.Sum(step => Math.Min(step.Times, 1_000_000)))) ?? 1;

        public long SumOf(IEnumerable<WorkflowSpec> workflows)
        {
            var unit = this;
            return workflows.Where(workflow => IsKnown(workflow) && Of(workflow) == unit)
                .Sum(workflow => workflow.Rate?.Thousandths ?? workflow.Vus ?? 0L);
        }

        public string Number(long level) => IsUsers
            ? level.ToString(CultureInfo.InvariantCulture)
            : new RequestRate(level).ToString();

        public string Described(long level)
        {
            var end = level == (IsUsers ? 1 : 1000) ? "" : "s";
            if (IsUsers) return $"{Number(level)} virtual user{end}";
            if (HasLoops) return $"{Number(level)} iteration{end}/s with loops";
            return Steps == 1
                ? $"{Number(level)} request{end}/s"
                : $"{Number(level)} iteration{end}/s of {Steps} steps";
        }

        public int CompareTo(Unit other) =>
            (IsUsers, Steps, HasLoops).CompareTo((other.IsUsers, other.Steps, other.HasLoops));
    }
}
