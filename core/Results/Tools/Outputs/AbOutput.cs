using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what the sums of ab count as.</summary>
/// <param name="timeoutMilliseconds">How long ab waits; null if that is not known.</param>
public sealed class AbOutput(double? timeoutMilliseconds)
{
    private const string OtherLength =
        "a response had another length than the first, or the connection closed without one; ab cannot tell "
        + "which. If lengths may vary, add the argument -l";

    /// <summary>With those that broke while ab wrote or received.</summary>
    public long Complete { get; set; }

    public long Not2xx { get; set; }

    /// <summary>Null if ab has not told it.</summary>
    public long? Bytes { get; set; }

    public long WriteFailures { get; set; }

    public long ReceiveFailures { get; set; }

    public long LengthFailures { get; set; }

    public long ConnectFailures { get; set; }

    /// <summary>The complete requests of a run that ab gave up; null if it ran to its end.</summary>
    public long? CompleteAtAbort { get; set; }

    public long Timeouts { get; set; }

    public IList<(double Percent, double Milliseconds)> Percentiles { get; } = [];

    public void AddTo(ToolResults results)
    {
        results.Count(Complete);
        results.AddBytes(Bytes ?? 0);
        results.AddErrors("status not 2xx", Not2xx);
        results.AddErrors("write", WriteFailures);
        results.AddErrors("receive", ReceiveFailures);
        results.Note(OtherLength, LengthFailures);
        // These are not among the complete requests.
        results.Count(ConnectFailures);
        results.AddErrors("connect", ConnectFailures);

        var broken = ToolResults.Sum(ToolResults.Sum(0, WriteFailures), ReceiveFailures);
        var unbroken = Math.Max(0, Complete - broken);
        // ab takes a close without a byte for a response.
        if (Bytes == 0) results.AddErrors("connection closed", unbroken);
        else results.AddPercentiles(Percentiles, unbroken);
        AddAbort(results);
    }

    private void AddAbort(ToolResults results)
    {
        results.Count(Timeouts);
        results.AddTimeouts(Timeouts, timeoutMilliseconds);
        if (Timeouts > 0) results.Note("ab gave up at its first timeout");
        if (CompleteAtAbort is not { } complete) return;

        results.Count(complete);
        results.Note("ab ended early, and did not report the statuses and latencies of its requests");
    }
}
