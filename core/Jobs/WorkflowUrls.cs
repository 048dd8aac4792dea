using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs;

/// <summary>Where the requests of a workflow go, as far as its job file says.</summary>
public static class WorkflowUrls
{
    /// <summary>Stands for a value that is not known before the load.</summary>
    public const string Unknown = "*";

    /// <summary>The URL of a step with the values of constants. Secrets stay unknown.</summary>
    public static string Fill(ScenarioSpec scenario, StepSpec step) =>
        Fill(scenario, step.Request.Url, isInner: false);

    /// <summary>Scheme, host and port as they are written; null if a value decides them. A WebSocket counts
    /// as HTTP.</summary>
    /// <remarks>A value that follows the host is mostly the path.</remarks>
    public static string? FindOrigin(string? url) =>
        url?.Split("://", 2) is [var scheme, var rest]
        && rest.Split('/', '?', '#')[0].Split('@')[^1].TrimEnd('*') is not "" and var host
        && !$"{scheme}{host}".Contains('*', StringComparison.Ordinal) && host[^1] is not ('.' or ':' or '-')
            ? $"{(scheme is ['w', 's', .. var secure] ? $"http{secure}" : scheme)}://{host}"
            : null;

    // One level is enough for a base such as ${host}/api, and keeps the text short.
    internal static string Fill(ScenarioSpec scenario, TextTemplate text, bool isInner) => text.Fill(name =>
        scenario.Variables.FirstOrDefault(variable => variable.Name == name)?.Source switch
        {
            VariableSource.Constant constant => constant.Value,
            VariableSource.Computed computed when !isInner => Fill(scenario, computed.Text, isInner: true),
            _ => Unknown,
        });
}
