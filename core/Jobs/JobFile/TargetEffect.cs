using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Targets;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Finds out whether the target of a job decides where any of its load goes.</summary>
/// <remarks>It looks for <see cref="JobTarget.StandIn"/> in a job that was read with that target. A header, a
/// body or a query decides nothing. Steps of <c>before</c> and <c>setup</c> are no load, so they count only
/// if a response gives the load its host.</remarks>
internal static class TargetEffect
{
    public static bool IsIn(JobSpec job)
    {
        if (job.Workflows.Any(SendsLoadToTarget)) return true;

        var asksTarget = job.Workflows.Append(job.Before)
            .Select(workflow => workflow?.Scenario)
            .OfType<ScenarioSpec>()
            .Any(scenario => scenario.Steps.Any(step => GoesToTarget(scenario, step)));
        return asksTarget && job.Workflows.Any(TakesHostFromResponse);
    }

    private static bool SendsLoadToTarget(WorkflowSpec workflow)
    {
        // Nobody can tell what a program does with its arguments and variables.
        if (workflow.Exec is { } exec) return exec.Command.Any(HasTarget);
        if (workflow.Tool is { } tool)
            return HasTarget(WorkflowUrls.FindOrigin(tool.Url))
                || tool.Arguments.Any(HasTarget)
                || tool.Values.Any(variable => HasTarget(variable.Value));
        if (workflow.Scenario is not { } scenario)
            return HasTarget(WorkflowUrls.FindOrigin(workflow.Http?.Url));

        var isProxy = scenario.Proxy is { } proxy
            && HasTarget(WorkflowUrls.Fill(scenario, proxy, isInner: false));
        return isProxy || scenario.Steps.Any(step => !step.IsSetup && GoesToTarget(scenario, step));
    }

    private static bool GoesToTarget(ScenarioSpec scenario, StepSpec step)
    {
        var url = WorkflowUrls.Fill(scenario, step);
        if (url.StartsWith(JobTarget.StandIn, StringComparison.Ordinal)) return true;
        if (WorkflowUrls.FindOrigin(url) is { } origin) return HasTarget(origin);

        return ListValuesOfHost(scenario, step)
            .SelectMany(name => ListTexts(scenario, step, name))
            .Any(HasTarget);
    }

    private static bool TakesHostFromResponse(WorkflowSpec workflow)
    {
        if (workflow.Scenario is not { } scenario) return false;

        var given = scenario.Variables.Where(variable => variable.Source is VariableSource.Given)
            .Select(variable => variable.Name);
        var extracted = GivenValue.NamesIn(scenario).Concat(given).ToList();
        return scenario.Steps.Where(step => !step.IsSetup)
            .Any(step => ListValuesOfHost(scenario, step).Exists(extracted.Contains));
    }

    private static IEnumerable<string> ListPlaceholdersOfHost(TextTemplate url)
    {
        var start = "";
        foreach (var part in url.Parts)
        {
            // A value that follows a whole host is the path.
            if (part.IsName && WorkflowUrls.FindOrigin(start) is not null) yield break;
            start += part.IsName ? WorkflowUrls.Unknown : part.Text;
            if (part.IsName) yield return part.Text;

            var hasPath = UrlPath.StartIn(start) >= 0 || (!part.IsName && part.Text.StartsWith('/'));
            if (hasPath) yield break;
        }
    }

    private static List<string> ListValuesOfHost(ScenarioSpec scenario, StepSpec step)
    {
        var names = ListPlaceholdersOfHost(step.Request.Url);
        return new ValueScope(scenario)
            .Behind(names, name => ListLists(step, name).SelectMany(list => list.Names));
    }

    // What the job file says that the value can be.
    private static IEnumerable<string> ListTexts(ScenarioSpec scenario, StepSpec step, string name) =>
        scenario.Variables.FirstOrDefault(variable => variable.Name == name)?.Source switch
        {
            VariableSource.Constant constant => [constant.Value],
            VariableSource.Computed computed => [computed.Text.Written],
            VariableSource.OneOf choice => choice.Values,
            _ => ListLists(step, name).Select(list => list.Written),
        };

    private static IEnumerable<TextTemplate> ListLists(StepSpec step, string item) =>
        step.Loops.Where(loop => loop.Item == item).Select(loop => loop.ForEach!);

    private static bool HasTarget(string? text) =>
        text?.Contains(JobTarget.StandInHost, StringComparison.Ordinal) == true;
}
