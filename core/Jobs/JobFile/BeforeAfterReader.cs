using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the <c>before</c> and <c>after</c> of a job: each is a workflow whose one user goes once
/// through the steps.</summary>
internal static class BeforeAfterReader
{
    // What the planning of cores expects of such steps. Their timeouts say how long they may take.
    private static readonly Duration Expected = Duration.FromSeconds(1);
    private static readonly Duration Longest = Duration.FromSeconds(JobLimits.DurationSecondsMax);

    /// <summary>Null if the job has no field of this name, and after a fault.</summary>
    public static WorkflowSpec? Read(
        JsonFields job, string name, JobValues values, TargetPlaceholder target, bool keepsFailures)
    {
        if (job.Find(name) is not { } steps) return null;
        var reader = new ScenarioReader(values, target);
        if (reader.Read(null, steps, JobDefaults.RequestTimeout) is not { Steps.Count: > 0 } scenario)
            return null;
        StepListReader.RefuseTimedGroups(steps, scenario.Steps);
        foreach (var (unique, _) in scenario.UniqueValues)
            steps.Fault($"uses {FoundText.Quoted(unique)}, but counters and unique rows are only for "
                + "workflows; use a uuid, or pick the rows in another way");
        var timeout = scenario.Steps.Aggregate(
            JobDefaults.WorkflowTimeout, (sum, step) => Duration.Shorter(sum + LongestOf(step), Longest));
        return new WorkflowSpec(
            name, WorkflowKind.Http, JobDefaults.Cores, Expected, timeout, Vus: 1, Rate: null, [],
            reader.FirstRequest(scenario), Exec: null, Budget: null)
        {
            Scenario = scenario,
            IsOnce = true,
            RestartsOnRetry = true,
            KeepsFailures = keepsFailures,
        };
    }

    /// <summary>The job's values with those that its <c>before</c> steps extract.</summary>
    public static JobValues WithGiven(JobValues values, WorkflowSpec? before, JsonFields job)
    {
        if (before is null || job.Find("before") is not { } at) return values;
        var variables = values.Variables.ToList();
        foreach (var name in GivenValue.NamesIn(before.Scenario!))
        {
            if (name == "TARGET" || values.Has(name) || values.Has($"{name}."))
                at.Fault($"extracts {FoundText.Quoted(name)}, but the job has a value of that name; use "
                    + "another name");
            else variables.Add(new VariableSpec(name, new VariableSource.Given()));
        }

        if (variables.Count > JobLimits.VariablesMax)
            at.Fault($"extracts too many values: with the job's variables they are {variables.Count}; at "
                + $"most {JobLimits.VariablesMax} are allowed");
        return values with { Variables = variables };
    }

    /// <summary>The steps with their files. They have no <c>http</c> block, so they connect like the first
    /// workflow that has <c>tls</c> or <c>proxy</c>.</summary>
    public static WorkflowSpec? Complete(
        WorkflowSpec? once, IReadOnlyList<WorkflowSpec> workflows, IReadOnlyList<JobFileRef> files)
    {
        if (once?.Scenario is not { } scenario) return null;
        var like = workflows.Select(workflow => workflow.Scenario)
            .FirstOrDefault(other => other is { Tls: not null } or { Proxy: not null });
        if (like is not null)
        {
            // The proxy's URL can name variables.
            var named = like.Variables.Where(variable => like.Proxy?.Names.Contains(variable.Name) == true);
            scenario = scenario with
            {
                Tls = like.Tls,
                Proxy = like.Proxy,
                Variables = [.. scenario.Variables.UnionBy(named, variable => variable.Name)],
            };
        }

        return JobFileReader.Give([once with { Scenario = scenario }], files)[0];
    }

    private static Duration LongestOf(StepSpec step)
    {
        // A WebSocket waits for its handshake, and then for a message.
        var waits = 1 + step.Request.Redirects + (step.WebSocket is null ? 0 : 1);
        if (step.Request.AssetHosts is not null)
            waits += JobLimits.ParallelMax / WorkflowLimits.ConnectionsOfServerMax;
        var once = (step.Request.Timeout * waits) + (step.Think is { Value: not null }
            ? Duration.FromMinutes(1)
            : step.Think?.To ?? Duration.Zero);
        var times = step.Loops.Where(loop => loop.HasRounds).Take(2)
            .Aggregate((Int128)step.Repeat, (all, loop) => all * loop.RoundsMax);
        return new Duration((long)Int128.Min(once.Nanoseconds * times, Longest.Nanoseconds));
    }
}
