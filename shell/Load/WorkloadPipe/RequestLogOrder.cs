namespace Hyperscale.Det.Shell.Load.WorkloadPipe;

/// <summary>Where the load processes of one command write their single requests.</summary>
/// <param name="Folder">Gets one file of JSON Lines from each. Its last line is a <see cref="LeftOutLine"/>.
/// </param>
/// <param name="BytesMax">Of all files together.</param>
public sealed record RequestLogOrder(string Folder, bool WantsOnlyFailures, long BytesMax)
{
    /// <summary>Begins the line with the numbers of requests that did not fit, and that came too fast.
    /// </summary>
    public const string LeftOutLine = "left out";

    /// <summary>Null if the command runs only one.</summary>
    public string? Job { get; init; }

    public string? Datacenter { get; init; }
}
