namespace Hyperscale.Det.Results;

/// <summary>The sentences for users that go with causes. No decision reads them.</summary>
public static class CauseTexts
{
    /// <summary>Ends the reason of a workflow that was denied a retry.</summary>
    internal const string NoRetriesLeft = "; no retries left";

    public static string DescribeMove(string datacenter) =>
        $"{datacenter} could not run its part of the load";

    public static string DescribeNoGate(string datacenter) =>
        $"{datacenter} stopped the load, because it reached no gate within the time of stopWithoutGate";
}
