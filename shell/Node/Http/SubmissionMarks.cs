using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>What only the submitting command knows of a job. It travels in headers.
/// </summary>
/// <param name="Submitter">See <see cref="JobSpec.Submitter"/>.</param>
/// <param name="Baseline">See <see cref="JobSpec.Baseline"/>.</param>
internal sealed record SubmissionMarks(string? Submitter, IReadOnlyList<string> Baseline)
{
    public const string SubmitterHeader = "Hyperscale-Submitter";
    public const string BaselineHeader = "Hyperscale-Baseline";

    /// <param name="isKeyShared">Whether another command may have the same key.</param>
    public static SubmissionMarks Draw(bool isKeyShared, IEnumerable<string>? baseline = null) =>
        new(isKeyShared ? Guid.NewGuid().ToString("N") : null, [.. baseline?.Where(IsName) ?? []]);

    /// <param name="fault">What is wrong with a header; null when nothing is.</param>
    public static SubmissionMarks Read(HttpRequest request, out ProblemJson? fault)
    {
        var submitters = request.Headers.GetCommaSeparatedValues(SubmitterHeader);
        var baseline = request.Headers.GetCommaSeparatedValues(BaselineHeader);
        fault = FindFault(SubmitterHeader, submitters, 1)
            ?? FindFault(BaselineHeader, baseline, JobLimits.DatacentersMax);
        return new(submitters.FirstOrDefault(), baseline);
    }

    public void AddTo(HttpRequestMessage request)
    {
        if (Submitter is not null) request.Headers.Add(SubmitterHeader, Submitter);
        if (Baseline.Count > 0) request.Headers.Add(BaselineHeader, Baseline.Take(JobLimits.DatacentersMax));
    }

    public JobSpec AddTo(JobSpec job) => job with { Submitter = Submitter, Baseline = Baseline };

    private static ProblemJson? FindFault(string header, string[] values, int countMax) =>
        values.Length <= countMax && values.All(IsName)
            ? null
            : Problems.BadHeader(
                header,
                $"is invalid; send {(countMax == 1 ? "one name" : $"up to {countMax} names")} of up to "
                + $"{JobLimits.NameLengthMax} letters, digits, '.', '_' and '-'");

    private static bool IsName(string text) => text.Length is > 0 and <= JobLimits.NameLengthMax
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
}
