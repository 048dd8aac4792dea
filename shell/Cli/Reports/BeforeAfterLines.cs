using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>One line each for a job's <c>before</c> and <c>after</c> steps.</summary>
internal static class BeforeAfterLines
{
    /// <summary>How far they have come.</summary>
    public static IEnumerable<(string Name, string State)> Of(BeforeAfterJson? before, BeforeAfterJson? after)
    {
        if (before is not null) yield return ("before", StateOf(before));
        if (after is not null) yield return ("after", StateOf(after));
    }

    /// <summary>What they will do.</summary>
    public static IEnumerable<string> Of(JobSpec spec)
    {
        if (spec.Before?.Scenario is { } before)
        {
            var names = string.Join(", ", GivenValue.NamesIn(before).Select(name => $"${{{name}}}"));
            yield return $"before: {Figures.Counted(before.Steps.Count, "step")}, once for the whole job"
                + (names == "" ? "" : $"; gives {names}");
        }

        if (spec.After?.Scenario is { } after)
            yield return $"after: {Figures.Counted(after.Steps.Count, "step")}, once for the whole job";
    }

    private static string StateOf(BeforeAfterJson steps)
    {
        var place = steps.Worker is { Length: > 0 } worker ? $" on {worker}"
            : steps.Datacenter is { } datacenter ? $" in {datacenter}"
            : "";
        var attempts = steps.Attempts > 1 ? $", attempt {Figures.Count(steps.Attempts)}" : "";
        return Figures.WithReason($"{Figures.Word(steps.State)}{place}{attempts}", steps.Reason);
    }
}
