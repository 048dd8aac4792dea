using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

public static partial class JobFields
{
    public static void Write(FieldWriter writer, JobSpec spec)
    {
        writer.Text(1, spec.Name);
        writer.Nested(2, spec.Datacenters, DatacenterChoice.Write);
        if (spec.RetryBudget is { } budget) writer.Number(3, budget);
        if (spec.RetryBudgetPerWorkflow is { } each) writer.Number(4, each);
        if (spec.BestEffort is { } bestEffort) writer.Nested(5, bestEffort, BestEffortSpec.Write);
        if (spec.Slo is { } slo) writer.Nested(6, slo, SloSpec.Write);
        foreach (var threshold in spec.Thresholds) writer.Nested(7, threshold, Threshold.Write);
        foreach (var workflow in spec.Workflows) writer.Nested(8, workflow, Write);
        if (spec.MaxWait is { } wait) writer.Number(9, wait.Nanoseconds);
        if (spec.StopWithoutGate is { } silence) writer.Number(10, silence.Nanoseconds);
        if (spec.Before is { } before) writer.Nested(11, before, Write);
        if (spec.After is { } after) writer.Nested(12, after, Write);
        for (var i = 0; i < spec.Given.Count; i++) writer.Nested(13, spec.Given[i], GivenValue.Write);
        if (spec.MaxMissingLoad is { } missing) writer.Number(14, missing);
    }

    public static JobSpec? ReadJobSpec(ref FieldReader reader)
    {
        const int eachMax = JobLimits.RetryBudgetPerWorkflowMax, givenMax = JobLimits.VariablesMax;
        var (name, datacenters) = ("", (DatacenterChoice?)null);
        int? budget = null, each = null, missing = null;
        (BestEffortSpec? bestEffort, SloSpec? slo) = (null, null);
        var (thresholds, workflows) = (new List<Threshold>(), new List<WorkflowSpec>());
        Duration? maxWait = null, silence = null;
        WorkflowSpec? before = null, after = null;
        List<GivenValue>? given = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: name = reader.Text("name", JobLimits.NameLengthMax); break;
                case 2: datacenters = reader.Nested("datacenters", DatacenterChoice.Read); break;
                case 3: budget = reader.Integer("retryBudget", 0, JobLimits.RetryBudgetMax); break;
                case 4: each = reader.Integer("retryBudgetPerWorkflow", 0, eachMax); break;
                case 5: bestEffort = reader.Nested("bestEffort", BestEffortSpec.Read); break;
                case 6: slo = reader.Nested("slo", SloSpec.Read); break;
                case 7:
                    reader.Element("thresholds", thresholds, JobLimits.ThresholdsMax, Threshold.Read);
                    break;
                case 8:
                    reader.Element("workflows", workflows, JobLimits.WorkflowsMax, ReadWorkflowSpec);
                    break;
                case 9: maxWait = ReadDuration(ref reader, "maxWait"); break;
                case 10: silence = ReadDuration(ref reader, "stopWithoutGate"); break;
                case 11: before = reader.Nested("before", ReadOnce); break;
                case 12: after = reader.Nested("after", ReadOnce); break;
                case 13: reader.Element("given", given ??= [], givenMax, GivenValue.Read); break;
                case 14: missing = reader.Integer("maxMissingLoad", 0, JobLimits.MillionthsMax); break;
                default: break;
            }
        }

        CheckJob(ref reader, workflows);
        return reader.Fault is null
            ? new JobSpec(name, datacenters!, budget, each, bestEffort, slo, thresholds, workflows)
            {
                MaxWait = maxWait,
                StopWithoutGate = silence,
                MaxMissingLoad = missing,
                Before = before,
                After = after,
                Given = given ?? (IReadOnlyList<GivenValue>)[],
            }
            : null;
    }

    private static void CheckJob(ref FieldReader reader, List<WorkflowSpec> workflows)
    {
        reader.Require(1, "name");
        reader.Require(2, "datacenters");
        reader.Require(8, "workflows");
        CheckDependencies(ref reader, workflows);
        WorkflowParts.Check(ref reader, workflows);
    }

    // It becomes the only workflow of a job.
    private static WorkflowSpec? ReadOnce(ref FieldReader reader)
    {
        var workflow = ReadWorkflowSpec(ref reader);
        if (workflow is null or { IsOnce: true, Scenario: not null, IsFirst: true, Part: (0, 1) })
            return workflow;
        reader.Fail("it is not a list of steps that runs once");
        return null;
    }

    public static void Write(FieldWriter writer, WorkflowSpec workflow)
    {
        writer.Text(1, workflow.Name);
        writer.Number(2, (long)workflow.Kind);
        writer.Number(3, workflow.Cores);
        writer.Number(4, workflow.Duration.Nanoseconds);
        writer.Number(5, workflow.Timeout.Nanoseconds);
        if (workflow.Vus is { } vus) writer.Number(6, vus);
        if (workflow.Rate is { IsWhole: true } rate) writer.Number(7, rate.Thousandths / 1000);
        foreach (var index in workflow.DependsOn) writer.Number(8, index);
        if (workflow.Http is { } http) writer.Nested(9, http, HttpSpec.Write);
        if (workflow.Exec is { } exec) writer.Nested(10, exec, ExecSpec.Write);
        if (workflow.Budget is { } budget) writer.Nested(11, budget, ResourceBudget.Write);
        if (workflow.Ramp is { } ramp) writer.Number(12, ramp.Nanoseconds);
        // Field 7 holds whole rates only.
        if (workflow.Rate is { IsWhole: false } decimals) writer.Number(13, decimals.Thousandths);
        WriteScenario(writer, workflow);
        foreach (var stage in workflow.Stages) writer.Nested(15, stage, LoadStage.Write);
        if (workflow.MaxVus is { } most) writer.Number(16, most);
        if (workflow.WarmUp is { } warmUp) writer.Number(17, warmUp.Nanoseconds);
        if (workflow.Pause is { } pause) writer.Number(18, pause.Nanoseconds);
        if (workflow.Datacenters > 1) writer.Number(21, workflow.Datacenters);
        if (workflow.Tool is { } tool) writer.Nested(30, tool, ToolSpec.Write);
        foreach (var file in workflow.Files) writer.Nested(22, file, JobFileRef.Write);
        if (!workflow.KeepsFailures) writer.Flag(25, false);
        foreach (var lane in workflow.Lanes) writer.Nested(26, lane, Write);
        if (workflow.RestartsOnRetry) writer.Flag(27, true);
        if (workflow.FirstRun > 0) writer.Number(28, workflow.FirstRun);
        if (workflow.Iterations is { } iterations) writer.Number(31, iterations);
        if (workflow.IsOnce) writer.Flag(40, true);
        for (var i = 0; i < workflow.Given.Count; i++) writer.Nested(41, workflow.Given[i], GivenValue.Write);
        if (workflow.Part.Count == 1) return;
        writer.Number(19, workflow.Part.Index);
        writer.Number(20, workflow.Part.Count);
    }

    /// <summary>Whether nodes before protocol 4.3 would misread its steps.</summary>
    public static bool HasNewerConditions(WorkflowSpec workflow) => workflow.Scenario is { } scenario
        && !ScenarioText.SuitsOlderNodes(scenario, ScenarioText.Of(scenario));

    // The scenario goes into the oldest field whose readers all understand the workflow: 14, 23 or 29.
    private static void WriteScenario(FieldWriter writer, WorkflowSpec workflow)
    {
        var (scenario, isNew) = (workflow.Scenario, SessionSyntax.IsUsedBy(workflow));
        if (scenario is null && !isNew) return;
        var text = scenario is null ? [] : ScenarioText.Of(scenario);
        var field = isNew ? 29 : ScenarioText.SuitsOlderNodes(scenario!, text) ? 14 : 23;
        if (field != 14) writer.Bytes(14, ScenarioText.ForOlderNodes);
        writer.Bytes(field, text);
        // Any other seed says so by itself.
        if (scenario is { RepeatsValues: true, Seed: JobDefaults.Seed }) writer.Flag(24, true);
    }

    private static void Write(FieldWriter writer, ValueLane lane)
    {
        writer.Text(1, lane.Name);
        writer.Number(2, lane.Offset);
        writer.Number(3, lane.Width);
        writer.Number(4, lane.Period);
    }

    public static WorkflowSpec? ReadWorkflowSpec(ref FieldReader reader)
    {
        var name = "";
        var kind = WorkflowKind.Http;
        var cores = 0;
        Duration duration = default, timeout = default;
        Duration? ramp = null;
        int? vus = null;
        RequestRate? rate = null;
        var dependsOn = new List<int>();
        HttpSpec? http = null;
        ExecSpec? exec = null;
        ResourceBudget? budget = null;
        var more = new WorkflowExtras();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: name = reader.Text("name", JobLimits.NameLengthMax); break;
                case 2: kind = reader.Choice("kind", WorkflowKind.Tool); break;
                case 3: cores = reader.Integer("cores", 1, JobLimits.CoresMax); break;
                case 4: duration = ReadDuration(ref reader, "duration"); break;
                case 5: timeout = ReadDuration(ref reader, "timeout"); break;
                case 6: vus = reader.Integer("vus", 1, JobLimits.VusMax); break;
                case 7: rate = RequestRate.PerSecond(reader.Integer("rate", 1, JobLimits.RateMax)); break;
                case 8 when reader.HasRoom("dependsOn", dependsOn.Count, JobLimits.WorkflowsMax):
                    dependsOn.Add(reader.Integer("dependsOn", 0, JobLimits.WorkflowsMax - 1));
                    break;
                case 9: http = reader.Nested("http", HttpSpec.Read); break;
                case 10: exec = reader.Nested("exec", ExecSpec.Read); break;
                case 11: budget = reader.Nested("budget", ResourceBudget.Read); break;
                case 12: ramp = ReadDuration(ref reader, "ramp"); break;
                case 13: rate = new(reader.Number("rate", 1, RequestRate.ThousandthsMax)); break;
                default: more.Read(ref reader, field); break;
            }
        }

        RequireFields(ref reader);
        var workflow = new WorkflowSpec(
            name, kind, cores, duration, timeout, vus, rate, dependsOn, http, exec, budget)
        {
            Ramp = ramp,
        };
        workflow = more.AddTo(workflow);
        CheckKind(ref reader, workflow);
        return reader.Fault is null ? workflow : null;
    }

    /// <summary>Requires what every workflow has.</summary>
    private static void RequireFields(ref FieldReader reader)
    {
        reader.Require(1, "name");
        reader.Require(2, "kind");
        reader.Require(3, "cores");
        reader.Require(4, "duration");
        reader.Require(5, "timeout");
    }

    private static void CheckKind(ref FieldReader reader, WorkflowSpec workflow)
    {
        CheckBlock(ref reader, workflow, WorkflowKind.Http, "http", workflow.Http is not null);
        CheckBlock(ref reader, workflow, WorkflowKind.Exec, "exec", workflow.Exec is not null);
        CheckBlock(ref reader, workflow, WorkflowKind.Tool, "tool", workflow.Tool is not null);
        var hasLoad = workflow.Vus is not null || workflow.Rate is not null;
        reader.Require(workflow.Kind != WorkflowKind.Http || hasLoad, "vus or rate");
        if (workflow.Kind != WorkflowKind.Exec && workflow.Vus is not null && workflow.Rate is not null)
            reader.Fail("both vus and rate are there; one of them is allowed");
        if (workflow.Ramp is null) return;
        if (workflow.Vus is null) reader.Fail("ramp is there without vus");
        if (workflow.Ramp > workflow.Duration) reader.Fail("ramp is longer than the duration");
    }

    private static void CheckBlock(
        ref FieldReader reader, WorkflowSpec workflow, WorkflowKind kind, string name, bool isThere)
    {
        reader.Require(workflow.Kind != kind || isThere, name);
        if (workflow.Kind != kind && isThere) reader.Fail($"{name} is there, but not for this kind");
    }

    private static void CheckDependencies(ref FieldReader reader, List<WorkflowSpec> workflows)
    {
        if (reader.Fault is not null || workflows.TrueForAll(workflow => workflow.IsFirst)) return;
        for (var i = 0; i < workflows.Count; i++)
        {
            foreach (var index in workflows[i].DependsOn)
            {
                if (index < workflows.Count) continue;
                reader.Fail($"workflows[{i}]: dependsOn is {index}; 0 to {workflows.Count - 1} is allowed");
                return;
            }
        }

        var stuck = FirstInCircle(workflows);
        if (stuck >= 0) reader.Fail($"workflows[{stuck}]: dependsOn comes back to the workflow itself");
    }

    /// <summary>A workflow that depends on itself, directly or through others; -1 if there is none. Takes
    /// linear time for any input.</summary>
    private static int FirstInCircle(List<WorkflowSpec> workflows)
    {
        var waiting = new int[workflows.Count];
        var dependents = new List<int>[workflows.Count];
        for (var i = 0; i < workflows.Count; i++) dependents[i] = [];
        var ready = new Queue<int>();
        for (var i = 0; i < workflows.Count; i++)
        {
            waiting[i] = workflows[i].DependsOn.Count;
            foreach (var index in workflows[i].DependsOn) dependents[index].Add(i);
            if (waiting[i] == 0) ready.Enqueue(i);
        }

        while (ready.TryDequeue(out var ended))
        {
            foreach (var dependent in dependents[ended])
                if (--waiting[dependent] == 0) ready.Enqueue(dependent);
        }

        return Array.FindIndex(waiting, count => count > 0);
    }
}
