using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>The findings of one kind on one target in one datacenter.</summary>
/// <param name="Target">Scheme, host and port; or the name of a script that tells none.</param>
/// <param name="IsFailing">Whether it fails more often. Otherwise it is slower.</param>
/// <param name="Works">For each work, the name of a job and its worst request.</param>
/// <param name="IsForAll">Whether other works on the target keep out too.</param>
/// <param name="TrialIn">Until a job may try the datacenter; zero if the next one may.</param>
public sealed record BlamedTarget(
    string Target, bool IsFailing, IReadOnlyList<string> Works, bool IsForAll, Duration TrialIn)
{
    private const int NamedWorksMax = 3;

    /// <param name="place">Such as <c>in east</c>.</param>
    public string Describe(string place)
    {
        var more = Works.Count > NamedWorksMax ? $" and {Works.Count - NamedWorksMax} more" : "";
        var others =
            !IsForAll ? "" : IsFailing ? ", and so for all jobs" : ", and so for all jobs with an slo";
        var trial = TrialIn > Duration.Zero
            ? $"a job tries it in {(TrialIn.Milliseconds + 59_999) / 60_000} min"
            : "the next job may try it";
        return $"{Target} {(IsFailing ? "fails more often" : "responds slower")} {place} than elsewhere, for "
            + $"{string.Join(", ", Works.Take(NamedWorksMax))}{more}{others}; {trial}";
    }

    public static string DescribeAge(Duration age) => age < Duration.FromMinutes(1)
        ? $"{age.Milliseconds / 1000} s ago"
        : $"{age.Milliseconds / 60_000} min ago";
}

/// <summary>What findings need to know of a job.</summary>
/// <param name="Work">See <see cref="JobPart.Work"/>.</param>
/// <param name="Targets">As far as the job file tells.</param>
[Fingerprinted]
public sealed partial record JobWorkload(long Work, IReadOnlyList<string> Targets, bool HasSlo)
{
    public static readonly JobWorkload Unknown = new(0, [], HasSlo: false);
}

/// <summary>The last part of a work in a datacenter, if it was bad a short while ago.</summary>
public readonly record struct RecentFault(PartGrade Grade, Duration Age);

/// <summary>A datacenter's latencies as a gate sees them.</summary>
/// <param name="Summary">With its age.</param>
/// <param name="Level">By the gate's own bounds; null without latencies.</param>
/// <param name="Left">How much longer this is valid.</param>
public sealed record SloView(
    SloSummary Summary, SloLevel? Level, IReadOnlyList<BlamedTarget> Findings, Duration Left);
