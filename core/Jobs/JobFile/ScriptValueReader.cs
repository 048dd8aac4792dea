using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Gives the scripts of a job all variables that are the same in every iteration.</summary>
internal static class ScriptValueReader
{
    /// <param name="values">After all other texts of the job have used theirs.</param>
    public static JobSpec Give(JobSpec job, JobValues values, JobFileFindings findings)
    {
        if (!job.Workflows.Any(workflow => workflow.Tool is { TakesValues: true })) return job;
        var (scope, given) = (values.Scope(), new List<ScriptValue>());
        foreach (var (name, _) in values.Variables)
        {
            if (scope.ConstantOf(name, withSecrets: true) is not { } value) continue;
            var isSecret = scope.Behind([name]).Exists(one => scope.SourceOf(one) is VariableSource.Secret);
            var fault = ScriptValue.IsSetting(name) ? "tools read this name as a setting; use another one"
                : value.Text.Length > JobLimits.VariableLengthMax || value.Text.Contains('\0')
                    ? "no environment can hold its value"
                : value.Fault;
            var path = JsonFields.PathOf("$.variables", name);
            if (fault is null) given.Add(new ScriptValue(name, value.Text, isSecret));
            else findings.Note(path, $"does not reach scripts: {fault}");
            if (ScriptValue.IsOfJMeter(name) && job.Workflows.Any(one => one.Tool?.Tool == LoadTool.JMeter))
                findings.Note(path, "does not reach JMeter, which uses this name itself; use another one");
        }

        var unused = given.Count(one => values.Used.Add(one.Name));
        return job with
        {
            Workflows = [.. job.Workflows.Select(one => one.Tool is { TakesValues: true } tool
                ? one with { Tool = tool with { Values = given, NeedsValues = unused > 0 } }
                : one)],
        };
    }
}
