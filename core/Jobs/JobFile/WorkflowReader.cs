using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the <c>workflows</c> of a job.</summary>
internal sealed class WorkflowReader(
    TargetPlaceholder target, JobValues values, int datacenters, bool keepsFailures)
{
    private static readonly Duration Longest = Duration.FromSeconds(JobLimits.DurationSecondsMax);

    private readonly List<string?> _names = [];

    public IReadOnlyList<WorkflowSpec> Read(JsonValue list)
    {
        var items = list.Items("workflows");
        // Read all names first, because a workflow may depend on a later one.
        var fields = items.Select(item => item.Fields(
            ("http", ScenarioSpec.Declared), ("exec", ExecSpec.Declared), ("tool", ToolSpec.Declared)))
            .ToList();
        foreach (var workflow in fields) _names.Add(workflow is null ? null : Name(workflow));
        var workflows = new List<WorkflowSpec>();
        for (var i = 0; i < fields.Count; i++)
            if (fields[i] is { } known) workflows.Add(Workflow(known, i));
        if (workflows.Count != fields.Count) return workflows;
        RefuseCircles(fields, workflows);
        return WorkflowParts.Spread(workflows, Workers(list, fields, workflows));
    }

    private static List<int> Workers(
        JsonValue list, List<JsonFields?> fields, List<WorkflowSpec> workflows)
    {
        var workers = new List<int>();
        for (var i = 0; i < fields.Count; i++)
        {
            var at = fields[i]!.Find("workers");
            var count = at?.Integer() ?? 1;
            // After a fault in its stages, a workflow can have no users at all.
            if (workflows[i].Vus is > 0 and var vus && vus < count)
                at?.Fault($"is more than the {vus} virtual users");
            if (workflows[i].MaxVus < count)
                at?.Fault($"is more than maxVus, which is {workflows[i].MaxVus}");
            workers.Add(count);
        }

        if (workers.Sum() > JobLimits.WorkflowsMax)
            list.Fault($"needs {workers.Sum()} workers in each datacenter; at most {JobLimits.WorkflowsMax} "
                + "are allowed");
        return workers;
    }

    private string? Name(JsonFields fields)
    {
        if (fields.Require("name") is not { } at) return null;
        if (at.Name() is not { } name) return null;
        var first = _names.IndexOf(name);
        if (first >= 0)
            at.Fault($"is {FoundText.Quoted(name)}, the name of $.workflows[{first}]; use another name");
        return name;
    }

    private WorkflowSpec Workflow(JsonFields fields, int index)
    {
        var (kind, tool) = fields.Require("kind") is { } at ? Kind(at) : default;
        var timeout = fields.Find("timeout")?.Duration();
        var exec = Block(fields, "exec", kind, WorkflowKind.Exec) is { } execBlock ? Exec(execBlock) : null;
        var toolBlock = ToolBlock(fields, kind);
        var tools = new ToolSpecReader(tool, target);
        var workflow = fields.Plain(new WorkflowSpec(
            _names[index] ?? "", kind ?? WorkflowKind.Http, 0, Longest, default, null, null, [], null, exec,
            fields.Find("budget")?.Fields()?.Plain(new ResourceBudget(null, null, null))));
        workflow = kind == WorkflowKind.Tool
            ? tools.WithLoad(workflow, fields)
            : WorkflowLoad.Read(workflow, fields, kind);
        if (kind is not (null or WorkflowKind.Http)) RefuseFieldsOfHttp(fields);
        if (fields.Find("dependsOn") is null or { IsEmptyList: true })
            fields.Find("pause")?.Fault("needs dependsOn, which names what it follows");
        var (scenario, http) = Requests(fields, kind, timeout);
        var (grace, request) = JobDefaults.Timeouts(timeout, http?.Timeout);
        if (kind == WorkflowKind.Http && request > grace)
            fields.Note($"lets a request take {request}, but ends {grace} after its duration: a request that "
                + "takes longer fails the workflow");
        workflow = workflow with
        {
            GracefulStop = fields.Find("gracefulStop")?.Duration(),
            Timeout = kind is null or WorkflowKind.Http ? grace : timeout ?? JobDefaults.WorkflowTimeout,
            DependsOn = fields.Find("dependsOn") is { } names ? DependsOn(names, index) : [],
            Http = http,
            Scenario = scenario,
            Datacenters = datacenters,
            KeepsFailures = keepsFailures,
            Tool = toolBlock is { } block ? tools.Read(block) : null,
        };
        if (WorkflowLoad.WhyTooShort(workflow) is { } note) fields.Note(note);
        return workflow;
    }

    // A fixed request, or a scenario with its first request and its longest timeout.
    private (ScenarioSpec? Scenario, HttpSpec? Http) Requests(
        JsonFields fields, WorkflowKind? kind, Duration? timeout)
    {
        var steps = fields.Find("steps");
        if (steps is null)
        {
            foreach (var name in (string[])["setup", "setupAgain"])
                fields.Find(name)?.Fault("needs steps, which each user runs after its setup");
        }

        var http = steps is null
            ? Block(fields, "http", kind, WorkflowKind.Http)
            : fields.Find("http");
        if (http is null && steps is null) return default;
        var scenarios = new ScenarioReader(values, target);
        var ofRequest = JobDefaults.Timeouts(timeout, null).Request;
        var scenario = scenarios.Read(http, steps, ofRequest, steps is null ? null : fields);
        if (scenario is null || scenario.Steps.All(step => step.IsSetup)) return default;
        if (steps is null && scenarios.Shorten(http!.Value, scenario.Steps[0].Request) is { } request)
            return (null, request);
        return (scenario, scenarios.FirstRequest(scenario));
    }

    private static void RefuseFieldsOfHttp(JsonFields fields)
    {
        foreach (var name in (string[])["stages", "warmUp", "iterations", "pace", "gracefulStop", "steps"])
            fields.Find(name)?.Fault("is only for kind http; remove it or change the kind");
        fields.Find("onRetry")?.Fault(
            "is only for kind http, because commands and tools always start again; remove it");
        fields.Find("firstRun")?.Fault(
            "is only for kind http, because commands and tools draw their own values; remove it");
    }

    private static (WorkflowKind? Kind, LoadTool Tool) Kind(JsonValue at) => at.Choice() switch
    {
        // A plain default would be kind http.
        null => ((WorkflowKind?)null, default),
        < (int)WorkflowKind.Tool and var kind => ((WorkflowKind)kind, default),
        var tool => (WorkflowKind.Tool, (LoadTool)(tool - (int)WorkflowKind.Tool)),
    };

    /// <summary>The block for a kind, if it should be read.</summary>
    private static JsonValue? Block(JsonFields fields, string name, WorkflowKind? kind, WorkflowKind blocks)
    {
        if (kind == blocks)
            return fields.Require(name, kind == WorkflowKind.Http
                ? "it with a url, or steps, because the kind is http"
                : $"it, because the kind is {name}");
        var block = fields.Find(name);
        if (kind is null || block is null) return block;
        block.Value.Fault($"is only for kind {name}; remove it or change the kind");
        return null;
    }

    private static JsonValue? ToolBlock(JsonFields fields, WorkflowKind? kind)
    {
        if (kind == WorkflowKind.Tool) return fields.Require("tool", "the script or URL of the load tool");
        if (kind is not null)
            fields.Find("tool")?.Fault(
                "is only for kinds of load tools, such as wrk; remove it or change the kind");
        return null;
    }

    private List<int> DependsOn(JsonValue list, int index)
    {
        var indices = new List<int>();
        foreach (var item in list.Items("names of workflows"))
        {
            if (item.Trimmed() is not { } name) continue;
            var found = _names.IndexOf(name);
            if (found < 0)
                item.RefuseName("the name of another workflow", name, _names.OfType<string>());
            else if (found == index)
                item.Refuse("the name of another workflow", "; a workflow cannot wait for itself");
            else if (indices.Contains(found))
                item.Fault($"repeats {FoundText.Quoted(name)}; list each name once");
            else
                indices.Add(found);
        }

        return indices;
    }

    private ExecSpec? Exec(JsonValue block)
    {
        if (block.Fields() is not { } fields) return null;
        if (fields.Require("command") is not { } list) return null;
        var items = list.Items("strings (the program and its arguments)");
        return fields.Plain(new ExecSpec(
            [.. items.Select((item, at) => CommandPart.Read(item, target, isProgram: at == 0) ?? "")],
            fields.Find("results") is { } results ? JobValues.PathBelow(results) : null));
    }

    private static void RefuseCircles(List<JsonFields?> fields, List<WorkflowSpec> workflows)
    {
        foreach (var circle in DependencyCircles.Of([.. workflows.Select(w => w.DependsOn)]))
        {
            var names = circle.Append(circle[0]).Select(i => FoundText.Shown(workflows[i].Name));
            var text = FoundText.Shown(string.Join(" -> ", names), JobLimits.ReasonLengthMax / 2);
            fields[circle[0]]!.Find("dependsOn")?.Fault(
                $"makes a cycle: {text}; remove one of these dependencies");
        }
    }
}
