using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>A filter of jobs as options and query parameters spell it.</summary>
internal static class JobFilterText
{
    public static IReadOnlyList<string> States { get; } = [.. Enum.GetValues<JobState>().Select(WordOf)];

    /// <summary>Null if nothing is given.</summary>
    /// <param name="faults">Gets what is wrong. The path is name, state or owner.</param>
    public static JobFilter? Read(string? name, string? state, string? owner, List<FaultJson> faults)
    {
        foreach (var (path, text) in ((string, string?)[])[("name", name), ("owner", owner)])
        {
            if (text is { Length: 0 or > JobLimits.NameLengthMax })
                faults.Add(new(path, $"has {text.Length} characters; use 1 to {JobLimits.NameLengthMax}"));
        }

        var known = Enum.GetValues<JobState>().Cast<JobState?>()
            .FirstOrDefault(one => WordOf(one!.Value) == state);
        if (state is not null && known is null)
            faults.Add(new("state", $"is '{state}'; use one of {string.Join(", ", States)}"));
        return (name ?? state ?? owner) is null ? null : new JobFilter(name, known, owner);
    }

    /// <summary>The jobs to cancel. An empty value is a fault, because it must never mean all jobs.
    /// </summary>
    /// <param name="faults">Gets what is wrong. The path is target or owner.</param>
    public static JobFilter ReadForCancel(string? target, string? owner, List<FaultJson> faults)
    {
        var host = target is null ? null : JobHosts.ParseTarget(target);
        if (target is not null && host is null)
            faults.Add(new("target", "names no host; use a URL, or a host such as shop.example:8443"));
        return (Read(name: null, state: null, owner, faults) ?? new()) with { Target = host };
    }

    /// <summary>Query parameters, each after an ampersand.</summary>
    public static string QueryOf(JobFilter? filter) =>
        Parameter("name", filter?.Name)
        + Parameter("state", filter?.State is { } state ? WordOf(state) : null)
        + Parameter("owner", filter?.Owner)
        + Parameter("target", filter?.Target);

    private static string Parameter(string name, string? value) =>
        value is null ? "" : $"&{name}={Uri.EscapeDataString(value)}";

    private static string WordOf(JobState state) => JsonNamingPolicy.CamelCase.ConvertName(state.ToString());
}
