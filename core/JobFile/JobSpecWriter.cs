using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Writes a job file; the inverse of <see cref="JobSpecReader"/>.</summary>
/// <remarks>Fields have a fixed order. Defaults are written out, so that another release reads the same job.
/// The target is already filled in.</remarks>
public static class JobSpecWriter
{
    /// <summary>The job as bytes; equal only for equal jobs. It can be larger than the limit of a job file,
    /// because it escapes all non-ASCII characters.</summary>
    public static byte[] Canonical(JobSpec spec)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer)) Write(writer, spec);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Writes the job as one JSON object.</summary>
    public static void Write(Utf8JsonWriter writer, JobSpec spec)
    {
        writer.WriteStartObject();
        writer.WriteString("name", spec.Name);
        writer.WriteStartObject("datacenters");
        writer.WriteNumber("count", spec.Datacenters.Count);
        Texts(writer, "preferred", spec.Datacenters.Preferred);
        Texts(writer, "only", spec.Datacenters.Only);
        writer.WriteEndObject();
        Optional(writer, "retryBudget", spec.RetryBudget);
        Optional(writer, "retryBudgetPerWorkflow", spec.RetryBudgetPerWorkflow);
        if (spec.BestEffort is { } bestEffort) Write(writer, bestEffort);
        if (spec.MaxWait is { } wait) writer.WriteString("maxWait", wait.ToString());
        if (spec.StopWithoutGate is { } silence) writer.WriteString("stopWithoutGate", silence.ToString());
        if (spec.MaxMissingLoad is { } missing) writer.WriteString("maxMissingLoad", PercentText.Of(missing));
        if (spec.Slo is { } slo) Write(writer, slo);
        writer.WriteStartArray("thresholds");
        foreach (var threshold in spec.Thresholds) Write(writer, threshold);
        writer.WriteEndArray();
        var scenarios = spec.AllWorkflows.Select(w => w.Scenario).OfType<ScenarioSpec>().ToList();
        ScenarioWriter.WriteValues(writer, [.. scenarios.Select(WithoutGiven)]);
        // With the default seed written out, the job would repeat its UUIDs.
        if (scenarios.Count > 0 && scenarios.All(scenario => scenario.RepeatsUuids == scenario.HasUuids))
            writer.WriteNumber("seed", scenarios[0].Seed);
        if (spec.Workflows.Any(w => !w.KeepsFailures)) writer.WriteBoolean("failureSamples", false);
        if (spec.Files.Count > 0) WriteFiles(writer, spec.Files);
        ImmutableArray<string> names = [.. spec.Workflows.Select(workflow => workflow.Name)];
        if (spec.Before is { } before) ScenarioWriter.WriteList(writer, "before", before.Scenario!.Steps);
        writer.WriteStartArray("workflows");
        // The others are parts of the same workflow.
        foreach (var workflow in spec.Workflows)
            if (workflow.Part.Index == 0) Write(writer, workflow, names);
        writer.WriteEndArray();
        if (spec.After is { } after) ScenarioWriter.WriteList(writer, "after", after.Scenario!.Steps);
        writer.WriteEndObject();
    }

    // The extracts of before define these variables.
    private static ScenarioSpec WithoutGiven(ScenarioSpec scenario) => scenario with
    {
        Variables = [.. scenario.Variables.Where(variable => variable.Source is not VariableSource.Given)],
    };

    /// <summary>Writes the field <c>files</c> into the object that is open.</summary>
    public static void WriteFiles(Utf8JsonWriter writer, IEnumerable<JobFileRef> files)
    {
        writer.WriteStartArray("files");
        foreach (var file in files)
        {
            writer.WriteStartObject();
            writer.WriteString("name", file.Name);
            writer.WriteString("sha256", file.Sha256);
            writer.WriteNumber("bytes", file.Bytes);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter writer, BestEffortSpec bestEffort)
    {
        writer.WriteStartObject("bestEffort");
        writer.WriteBoolean("enabled", bestEffort.Enabled);
        Optional(writer, "minDcs", bestEffort.MinDcs);
        if (bestEffort.Deadline is { } deadline) writer.WriteString("deadline", deadline.ToString());
        writer.WriteBoolean("waitForAll", bestEffort.WaitForAll);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, SloSpec slo)
    {
        writer.WriteStartObject("slo");
        Optional(writer, "p50Ms", slo.P50Ms);
        Optional(writer, "p95Ms", slo.P95Ms);
        Optional(writer, "p99Ms", slo.P99Ms);
        writer.WriteEndObject();
    }

    // A plain condition stays a text, so that older jobs keep their fingerprints.
    private static void Write(Utf8JsonWriter writer, Threshold threshold)
    {
        if (threshold is { Workflow: null, Step: null, Check: null, Abort: false })
        {
            writer.WriteStringValue(threshold.Text);
            return;
        }

        writer.WriteStartObject();
        writer.WriteString("condition", threshold.Text);
        if (threshold.Workflow is { } workflow) writer.WriteString("workflow", workflow);
        if (threshold.Step is { } step) writer.WriteString("step", step);
        if (threshold.Check is { } check) writer.WriteString("check", check);
        if (threshold.Abort) writer.WriteBoolean("abort", true);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, WorkflowSpec workflow, ImmutableArray<string> names)
    {
        writer.WriteStartObject();
        writer.WriteString("name", workflow.Name);
        writer.WriteString("kind", KindName(workflow));
        writer.WriteNumber("cores", workflow.Cores);
        // New fields are written only if set, so that older jobs keep their fingerprints.
        if (workflow.Part.Count > 1) writer.WriteNumber("workers", workflow.Part.Count);
        if (workflow.Stages.Count == 0) writer.WriteString("duration", workflow.Duration.ToString());
        writer.WriteString("timeout", workflow.Timeout.ToString());
        WriteLoad(writer, workflow);
        Texts(writer, "dependsOn", workflow.DependsOn.Select(index => names[index]).Distinct());
        if (workflow.Pause is { } pause) writer.WriteString("pause", pause.ToString());
        if (workflow.FirstRun > 0) writer.WriteNumber("firstRun", workflow.FirstRun);
        if (workflow.RestartsOnRetry) writer.WriteString("onRetry", "restart");
        if (workflow.Scenario is { } scenario) ScenarioWriter.WriteSteps(writer, scenario);
        else if (workflow.Http is { } http) Write(writer, http);
        if (workflow.Exec is { } exec)
        {
            writer.WriteStartObject("exec");
            Texts(writer, "command", exec.Command);
            if (exec.Results is { } results) writer.WriteString("results", results);
            writer.WriteEndObject();
        }

        if (workflow.Tool is { } tool) Write(writer, tool);

        if (workflow.Budget is { } budget) Write(writer, budget);
        writer.WriteEndObject();
    }

    private static void WriteLoad(Utf8JsonWriter writer, WorkflowSpec workflow)
    {
        if (workflow.Stages.Count == 0)
        {
            Optional(writer, "vus", workflow.Vus);
            if (workflow.Ramp is { } ramp) writer.WriteString("ramp", ramp.ToString());
            if (workflow.Rate is { } rate) writer.WriteNumber("rate", rate.Number);
        }
        else
        {
            writer.WriteStartArray("stages");
            foreach (var stage in workflow.Stages) Write(writer, stage, isRate: workflow.Rate is not null);
            writer.WriteEndArray();
        }

        Optional(writer, "iterations", workflow.Iterations);
        Optional(writer, "maxVus", workflow.MaxVus);
        if (workflow.WarmUp is { } warmUp) writer.WriteString("warmUp", warmUp.ToString());
    }

    private static void Write(Utf8JsonWriter writer, LoadStage stage, bool isRate)
    {
        writer.WriteStartObject();
        writer.WriteString("duration", stage.Duration.ToString());
        if (isRate) writer.WriteNumber("rate", new RequestRate(stage.Level).Number);
        else writer.WriteNumber("vus", stage.Level);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, HttpSpec http)
    {
        writer.WriteStartObject("http");
        writer.WriteString("method", http.Method);
        writer.WriteString("url", http.Url);
        writer.WriteStartObject("headers");
        foreach (var header in http.Headers) writer.WriteString(header.Name, header.Value);
        writer.WriteEndObject();
        if (http.Body is { } body) writer.WriteString("body", body);
        writer.WriteStartArray("expect");
        foreach (var status in http.Expect) writer.WriteNumberValue(status);
        writer.WriteEndArray();
        writer.WriteString("timeout", http.Timeout.ToString());
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, ResourceBudget budget)
    {
        writer.WriteStartObject("budget");
        Optional(writer, "cpuPercent", budget.CpuPercent);
        Optional(writer, "memoryBytes", budget.MemoryBytes);
        Optional(writer, "fileDescriptors", budget.FileDescriptors);
        if (budget.RetryKilled) writer.WriteBoolean("retryKilled", true);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, ToolSpec tool)
    {
        writer.WriteStartObject("tool");
        if (tool.Script is { } script) writer.WriteString("script", script);
        if (tool.Url is { } url) writer.WriteString("url", url);
        Texts(writer, "arguments", tool.Arguments);
        writer.WriteEndObject();
    }

    private static string KindName(WorkflowSpec workflow) => workflow.Kind switch
    {
        WorkflowKind.Http => "http",
        WorkflowKind.Exec => "exec",
        WorkflowKind.Tool => ToolRules.Of(workflow.Tool!.Tool).Name,
    };

    internal static void Texts(Utf8JsonWriter writer, string name, IEnumerable<string> texts)
    {
        writer.WriteStartArray(name);
        foreach (var text in texts) writer.WriteStringValue(text);
        writer.WriteEndArray();
    }

    private static void Optional(Utf8JsonWriter writer, string name, long? number)
    {
        if (number is { } value) writer.WriteNumber(name, value);
    }
}
