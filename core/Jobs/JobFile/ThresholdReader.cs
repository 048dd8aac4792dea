using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the <c>thresholds</c> of a job: conditions, or objects with one and what it is
/// about.</summary>
internal sealed class ThresholdReader
{
    private readonly List<(JsonValue Condition, JsonFields? Fields, Threshold Threshold)> _read = [];

    public IReadOnlyList<Threshold> Read(JsonValue list) =>
    [
        .. list.Items("conditions such as p95Ms < 200")
            .Select(item => item.IsObject ? Scoped(item) : Plain(item)).OfType<Threshold>(),
    ];

    /// <summary>Reports names that are not in the job. Only for workflows without faults.</summary>
    public void CheckNames(JobSpec job)
    {
        var workflows = job.Workflows;
        foreach (var (condition, fields, threshold) in _read)
        {
            if (job.IsOnAfter(threshold))
            {
                if (threshold.Abort) condition.Note("is judged only after the load; remove abort");
                continue;
            }
            var named = workflows
                .Where(workflow => threshold.Workflow is null || workflow.Name == threshold.Workflow)
                .ToList();
            if (named.Count == 0)
            {
                fields!.Find("workflow")!.Value.RefuseName(
                    "the name of a workflow", threshold.Workflow!, workflows.Select(w => w.Name));
                continue;
            }

            if (threshold.OwnMetric is not null)
            {
                if (!named.Exists(workflow => workflow.Tool?.Tool is LoadTool.K6 or LoadTool.JMeter))
                    fields!.Find("metric")!.Value.Fault("needs a k6 or jmeter workflow, and there is none");
                if (threshold is { Abort: true, StaysCrossed: false })
                    condition.Note("cannot end the job early, as later values can meet it; remove abort");
                continue;
            }

            if (fields?.Find("stage") is { } stage && threshold.Stage is { } name)
                named = KeepWithStage(stage, name, named);
            if (named.Count == 0) continue;

            NoteUnmeasured(condition, threshold, named);
            if (WeakRules.NoteOn(threshold, named) is { } weak) condition.Note(weak);
            if (threshold.Phase is { } phase) CheckPhase(condition, phase, threshold.Step, named);
            if (threshold.Metric == ThresholdMetric.IterationErrorRate
                && named.Find(one => one.MakesLoad && !ToolRules.CountsIterations(one)) is { } other)
                condition.Fault($"is also about workflow '{other.Name}', which counts no iterations; use "
                    + "errorRate, or name another workflow in the threshold");
            // The steps of other kinds show only when they run.
            if (named.Any(workflow => workflow.Kind != WorkflowKind.Http)) continue;
            CheckSteps(condition, fields, threshold, [.. named.SelectMany(w => w.Scenario?.Steps ?? [])]);
        }
    }

    private static List<WorkflowSpec> KeepWithStage(JsonValue at, string name, List<WorkflowSpec> workflows)
    {
        var kept = workflows.FindAll(workflow => workflow.Stages.Any(stage => stage.Name == name));
        var known = workflows.SelectMany(workflow => NamedStages.Of(workflow).Names);
        if (kept.Count == 0) at.RefuseName("the name of a stage", name, known);
        else if (!kept.Exists(HasTime)) at.Fault("takes no time, or is part of the warm-up; name another");
        return kept;

        bool HasTime(WorkflowSpec workflow) =>
            NamedStages.Of(workflow).TimeIn(name, workflow.Duration) > Duration.Zero;
    }

    // Not a fault, because such jobs have been accepted.
    private static void NoteUnmeasured(JsonValue condition, Threshold threshold, List<WorkflowSpec> named)
    {
        if (named.Any(one => one.Tool is null || ToolRules.TellsDetails(one.Tool.Tool))) return;
        const string only = "k6, Locust and JMeter are the only load tools with";
        if (threshold.Step is not null)
            condition.Note($"measures nothing, because {only} steps; remove step");
        else if (threshold.Metric == ThresholdMetric.CheckRate)
            condition.Note($"will fail, because {only} checks; use errorRate");
    }

    private static void CheckPhase(JsonValue condition, Phase phase, string? step, List<WorkflowSpec> named)
    {
        var steps = named.SelectMany(workflow => workflow.Scenario?.Steps ?? [])
            .Where(known => !known.IsSetup && (step is null || known.Name == step));
        if (named.Find(one => one.MakesLoad && one.Kind != WorkflowKind.Http) is { } other)
            condition.Fault($"is also about workflow '{other.Name}', which measures no phases; "
                + "name an http workflow in the threshold");
        else if (named.All(workflow => workflow.Kind != WorkflowKind.Http))
            condition.Fault("needs an http workflow, and there is none");
        else if (phase is Phase.FirstEvent or Phase.BetweenEvents && steps.All(known => known.Stream is null))
            condition.Fault("needs a step with stream, and there is none");
        else if (phase == Phase.WithRedirects && steps.All(known => known.Request.Redirects == 0))
            condition.Fault("needs a step with redirects, and there is none");
        else if (phase == Phase.Run && step is not null)
            condition.Fault("is about whole iterations; remove step");
        else if (phase == Phase.Run && named.Find(w => w.MakesLoad && w.Scenario is null) is { } plain)
            condition.Fault($"is also about workflow '{plain.Name}', which has no steps; use its latency");
    }

    private static void CheckSteps(
        JsonValue condition, JsonFields? fields, Threshold threshold, List<StepSpec> all)
    {
        bool IsNamed(StepSpec known) => known.Name == threshold.Step;
        var steps = all.FindAll(known => !known.IsSetup);
        if (all.Any(IsNamed) && !steps.Any(IsNamed))
        {
            fields!.Find("step")!.Value.Fault("is a setup step, and thresholds judge only the load");
            return;
        }

        var groups = steps.SelectMany(known => known.GroupNames).Distinct(StringComparer.Ordinal).ToList();
        if (threshold.Step is { } step && !steps.Any(IsNamed))
        {
            if (!groups.Contains(step))
                fields!.Find("step")!.Value.RefuseName(
                    step.EndsWith(" with assets", StringComparison.Ordinal)
                        ? "that for a step that has assets: true"
                        : "the name of a step",
                    step, steps.Select(known => known.Name).Concat(groups));
            else if (!threshold.SuitsGroup)
                condition.Fault("is about a group, which has only a time, errors, errorRate, requests and "
                    + "rate; name one of its steps");
            else
                fields!.Find("stage")?.Fault("does not time groups; name one of the group's steps");
            return;
        }

        var checks = steps.Where(known => threshold.Step is null || known.Name == threshold.Step)
            .SelectMany(known => known.Checks).Select(known => known.Name).ToList();
        if (threshold.Check is { } check && !checks.Contains(check))
            fields!.Find("check")!.Value.RefuseName("the name of a check", check, checks);
        else if (threshold.Metric == ThresholdMetric.CheckRate && checks.Count == 0)
            condition.Fault("needs steps with checks, and there are none");
    }

    private Threshold? Plain(JsonValue item)
    {
        if (Condition(item) is not { } threshold) return null;
        _read.Add((item, null, threshold));
        return threshold;
    }

    private static Threshold? Condition(JsonValue at, bool isOwn = false)
    {
        if (at.Filled() is not { } text) return null;
        var isRead = isOwn
            ? ThresholdGrammar.TryReadOwn(text, out var threshold, out var allowed)
            : ThresholdGrammar.TryRead(text, out threshold, out allowed);
        var filled =
            at.IsText(out var written) && written != text ? $"; it gives {FoundText.Quoted(text)}" : "";
        if (!isRead) at.Refuse(allowed, filled);
        return threshold;
    }

    private Threshold? Scoped(JsonValue item)
    {
        if (item.Fields() is not { } fields) return null;
        var at = fields.Require("condition");
        var (metric, step) = (fields.Find("metric"), fields.Find("step")?.Name());
        var read = at is { } condition ? Condition(condition, isOwn: metric is not null) : null;
        var threshold = fields.Plain(read ?? new Threshold(default, default, 0, "")) with
        {
            OwnMetric = metric?.Name(),
            Step = step == Threshold.EachStep ? null : step,
            IsForEachStep = step == Threshold.EachStep,
            Stage = fields.Find("stage")?.Name(),
        };
        // A step without a name is called like its path, placeholders included.
        foreach (var (_, value) in fields.InOrder) value.UseText("", TextUse.Filled);
        if (read is null) return null;
        var check = threshold.Check;
        if (threshold.Stage is not null && (metric is not null || !threshold.SuitsGroup))
            fields.Find("stage")?.Fault(
                "has only latencies, errors, errorRate, requests and rate; use one of them");
        if (metric is not null && (step ?? check) is not null)
            metric.Value.Fault("is about the whole script; remove step and check");
        else if (check is not null && threshold.Metric != ThresholdMetric.CheckRate)
            at!.Value.Fault("is not about checks; use checkRate or remove check");
        if (step is not null && threshold.Metric
            is ThresholdMetric.Dropped or ThresholdMetric.DropRate or ThresholdMetric.IterationErrorRate)
            at!.Value.Fault("is about whole iterations; remove step");
        _read.Add((at!.Value, fields, threshold));
        return threshold;
    }
}
