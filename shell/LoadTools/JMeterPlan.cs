using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.LoadTools.Counts;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.LoadTools;

/// <summary>The job file reaches a test plan only through properties, which a plan may ignore.</summary>
internal static partial class JMeterPlan
{
    public static void NoteUnusedFields(ToolRun run, ToolResults results)
    {
        string plan;
        try
        {
            plan = File.ReadAllText(run.Spec.Script!);
        }
        // JMeter could not read it either, and has said so.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return;
        }

        // Other files may read them.
        if (plan.Contains("<IncludeController", StringComparison.Ordinal)) return;
        var read = Property().Matches(plan).Select(match => match.Groups["name"].Value).ToHashSet();
        (string Field, string Property, bool IsGiven)[] fields =
        [
            ("vus", "vus", run.Vus is not null), ("ramp", "ramp", run.RampSeconds > 0),
            ("rate", "rate", run.Rate is not null), ("maxVus", "vus", run.MaxVus is not null),
            ("url", "url", run.Spec.Url is not null),
        ];
        foreach (var (field, property, _) in fields.Where(one => one.IsGiven && !read.Contains(one.Property)))
            results.Note($"the test plan overrides {field} of the job file; use ${{__P({property})}} in it");
    }

    [GeneratedRegex("""(__P|__property|props\.get|getProperty)\(\s*("|'|&quot;|&apos;)?(?<name>[\w.-]+)""")]
    private static partial Regex Property();
}
