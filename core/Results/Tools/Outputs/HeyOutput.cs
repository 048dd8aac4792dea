using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what the lines of hey count as. It lists only its first million answers.</summary>
/// <param name="timeoutMilliseconds">How long hey waits; null if that is not known.</param>
public sealed class HeyOutput(double? timeoutMilliseconds)
{
    private long _listed;

    public void AddAnswer(string status, double milliseconds, ToolResults results)
    {
        _listed++;
        results.AddAnswer(status, milliseconds);
    }

    /// <param name="message">The whole text of an error of Go.</param>
    public void AddErrors(string message, long count, ToolResults results)
    {
        _listed = ToolResults.Sum(_listed, count);
        results.Count(count);
        var error = ErrorText.Short(message);
        if (error.Contains("Client.Timeout", StringComparison.Ordinal))
            results.AddTimeouts(count, timeoutMilliseconds);
        else
            results.AddErrors(error, count);
    }

    /// <param name="requests">With those of the earlier lines.</param>
    public void AddTotal(long requests, ToolResults results)
    {
        var unlisted = requests - _listed;
        results.Count(unlisted);
        results.Note(
            "hey did not report the status and latency of a response, which counts as a success", unlisted);
    }
}
