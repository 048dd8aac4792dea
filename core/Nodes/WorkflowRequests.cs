using System.Globalization;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes;

/// <summary>Names the requests of a workflow (AD-42). Managers file latencies under these names, and gates
/// look a new job up by them.</summary>
public static class WorkflowRequests
{
    /// <summary>The targets of these workflows, as far as the job file tells.</summary>
    public static IReadOnlyList<string> ListTargets(IEnumerable<WorkflowSpec> workflows) =>
    [
        .. workflows.Where(workflow => workflow.Part.Index == 0).SelectMany(ListRequests)
            .Select(RequestName.TargetOf).Distinct(StringComparer.Ordinal),
    ];

    /// <summary>The same number for parts of jobs with the same requests, load and owner. Their names,
    /// headers, queries and bodies may differ, because a build's number is often there. How long the load
    /// lasts may differ too.</summary>
    /// <param name="part">The index of the job's datacenter, for its share of a total. Null for the one that
    /// the router chooses, which gets the last share.</param>
    public static long IdentifyWork(JobSpec job, string? owner, int? part = null)
    {
        var (work, places) = (new Fingerprint(), job.Datacenters);
        work.Add(owner ?? "");
        work.Add(places.IsTotal ? places.MillionthsOf(part ?? places.Count - 1) : JobLimits.MillionthsMax);
        foreach (var workflow in job.Workflows.Where(one => one.Part.Index == 0))
        {
            foreach (var name in ListRequests(workflow).Append(FindScript(workflow) ?? "")) work.Add(name);
            long?[] load =
            [
                workflow.Vus, workflow.Rate?.Thousandths, workflow.Pace?.Nanoseconds,
                .. workflow.Stages.Select(stage => stage.Level),
                .. workflow.Scenario?.Steps.Select(step => step.Think?.To.Nanoseconds) ?? [],
            ];
            foreach (var number in load) work.Add(number ?? -1);
        }

        return (long)(work.Value >> 2) + 1;
    }

    /// <summary>The request that a step of the workflow's numbers stands for; null if that is not known.
    /// </summary>
    /// <param name="step">Null for the totals of a workflow that counts no steps.</param>
    /// <param name="origins">As a script has told them.</param>
    public static string? Find(WorkflowSpec workflow, string? step, IReadOnlyList<StepOrigin> origins)
    {
        if (FindScript(workflow) is not { } script) return FindOfSteps(workflow, step);
        // It adds up whatever has found no room.
        if (step == NamedSums.Other) return null;
        var url = origins.FirstOrDefault(one => one.Step == step)?.Origin ?? workflow.Tool?.Url;
        if (WorkflowUrls.FindOrigin(url) is not { } origin) return RequestName.OfScript(script, step ?? "");
        // Tools measure differently, so each is compared only with itself.
        return step is null
            ? RequestName.Of(GetToolName(workflow), WithOrigin(origin, url), script)
            : RequestName.Of(GetToolName(workflow), origin, step);
    }

    /// <summary>Names a script or command with what it is given; null for a workflow with steps.</summary>
    /// <remarks>Everybody may see the name, so it has only a short hash of the rest.</remarks>
    private static string? FindScript(WorkflowSpec workflow)
    {
        if (workflow.Kind == WorkflowKind.Http) return null;
        IEnumerable<string?> parts =
        [
            GetToolName(workflow), workflow.Tool?.Url?.Split('?')[0], workflow.Exec?.Command[0],
            .. workflow.Files.Select(file => file.Sha256),
            .. workflow.Tool?.Values.Where(one => !one.IsSecret).Select(one => FindLasting(one.Value)) ?? [],
        ];
        var hash = Rng.Mix(Rng.HashText(string.Join('\n', parts))) >> 32;
        var name = workflow.Tool?.Script?.Split('/')[^1] ?? workflow.Name;
        return string.Create(CultureInfo.InvariantCulture, $"script {name} #{hash:x8}");
    }

    /// <summary>What stays of a script's value from build to build. A value with a digit is taken for the
    /// mark of a build, unless it names a host.</summary>
    private static string? FindLasting(string? value)
    {
        if (value?.Any(char.IsAsciiDigit) != true || value.Contains("://", StringComparison.Ordinal))
            return WorkflowUrls.FindOrigin(value) ?? value;
        var labels = JobHosts.ParseTarget(value)?.Split(':')[0].Split('.');
        var isHost = labels is [_, _, _, _] or ["localhost"]
            || (labels is [_, .., var top] && top.All(char.IsAsciiLetter));
        return isHost ? value : null;
    }

    private static IEnumerable<string> ListRequests(WorkflowSpec workflow)
    {
        if (!workflow.MakesLoad) return [];
        var requests = workflow.Scenario is { } scenario
            ? scenario.Steps.Select(step => Find(scenario, step))
            : [Find(workflow, step: null, [])];
        var given = from value in workflow.Tool?.Values ?? []
                    let origin = value.IsSecret ? null : WorkflowUrls.FindOrigin(value.Value)
                    where origin is not null
                    select RequestName.Of("", origin);
        return requests.OfType<string>().Concat(given);
    }

    private static string? FindOfSteps(WorkflowSpec workflow, string? name)
    {
        var scenario = workflow.ToScenario();
        var step = scenario.Steps.FirstOrDefault(one => name is null ? !one.IsSetup : name == one.Name);
        return step is null ? null : Find(scenario, step);
    }

    private static string? Find(ScenarioSpec scenario, StepSpec step)
    {
        // A message goes to the WebSocket that an earlier step has opened.
        var addressed = step.WebSocket is { Opens: false }
            ? scenario.Steps.TakeWhile(one => one.Name != step.Name)
                .LastOrDefault(one => one.WebSocket is { Opens: true })
            : step;
        var url = WorkflowUrls.Fill(scenario, addressed ?? step);
        if (WorkflowUrls.FindOrigin(url) is not { } origin) return null;
        url = WithOrigin(origin, url);
        // All calls of GraphQL have one URL, and so have the messages of a WebSocket.
        var saysAll = step is { Request.Body: null, WebSocket: null, Stream: null }
            && !url.AsSpan(origin.Length).StartsWith("/" + WorkflowUrls.Unknown);
        return RequestName.Of(step.Request.Method, url, saysAll || step.Name == "" ? null : step.Name);
    }

    /// <summary>The URL's path behind its origin, so without a user and password.</summary>
    private static string WithOrigin(string origin, string? url)
    {
        var rest = url?.Split("://", 2)[^1] ?? "";
        var end = rest.AsSpan().IndexOfAny("/?#");
        var authority = end < 0 ? rest : rest[..end];
        var path = end >= 0 && rest[end] == '/' ? rest[end..] : "";
        return authority.EndsWith('*') ? $"{origin}/{WorkflowUrls.Unknown}{path}" : origin + path;
    }

    private static string GetToolName(WorkflowSpec workflow) =>
        workflow.Tool is { } tool ? ToolRules.Of(tool.Tool).Name : "exec";
}
