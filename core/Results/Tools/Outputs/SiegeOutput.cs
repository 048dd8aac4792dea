using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what the lines of siege count as. A request without an answer has no line. It is among
/// the failed ones of the summary, beside the answers that siege calls failed.</summary>
/// <remarks>The summary's hits say nothing about the lines, because siege stops printing before it stops its
/// users.</remarks>
public sealed class SiegeOutput
{
    // Statuses that every version calls failed.
    private long _failedAnswers;

    // The statuses 401 and 403.
    private long _denials;

    /// <summary>The summary's figure.</summary>
    public long Failed { get; set; }

    /// <summary>Denials that siege says it could not answer.</summary>
    public long FailedChallenges { get; set; }

    /// <summary>Whether this version calls every denial failed. Others call only failed challenges so.
    /// </summary>
    public bool FailsDenials { get; set; }

    public void AddAnswer(string status, double milliseconds, ToolResults results)
    {
        results.AddAnswer(status, milliseconds);
        if (status is "408" or "418" or ['5', '0', _]) _failedAnswers++;
        if (status is "401" or "403") _denials++;
    }

    public void End(ToolResults results)
    {
        var answered = _failedAnswers + (FailsDenials ? _denials : FailedChallenges);
        var unanswered = Math.Max(0, Failed - answered);
        results.Count(unanswered);
        results.AddErrors("no answer", unanswered);
    }
}
