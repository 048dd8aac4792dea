using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>The jobs of <c>limit</c> have a name of their own. So they do not count among the usual runs of
/// a job, and a cancellation finds their search.</summary>
public static class TrialNames
{
    private const string Suffix = " (limit)";

    public static string Of(string job)
    {
        var length = Math.Min(job.Length, JobLimits.NameLengthMax - Suffix.Length);
        return job[..(length > 0 && char.IsHighSurrogate(job[length - 1]) ? length - 1 : length)] + Suffix;
    }

    public static bool IsTrial(string name) => name.EndsWith(Suffix, StringComparison.Ordinal);
}
