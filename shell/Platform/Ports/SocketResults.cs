namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>What <see cref="ISockets"/> returns in place of a count: Linux's error numbers, negated.
/// </summary>
internal static class SocketResults
{
    /// <summary>Nothing can be done now; the event queue tells when it can.</summary>
    public const int WouldWait = -11;

    /// <summary>The connection is being made.</summary>
    public const int InProgress = -115;

    public const int TooManyFiles = -24;
    public const int TooManyFilesInSystem = -23;
    public const int NoPortFree = -99;

    /// <summary>The machine has no such address. Systems have one error for this and for a lack of ports.
    /// </summary>
    public const int ForeignAddress = -1099;
    public const int TimedOut = -110;
    public const int Refused = -111;
    public const int Reset = -104;
    public const int BrokenPipe = -32;
    public const int Aborted = -103;
    public const int NetworkUnreachable = -101;
    public const int HostUnreachable = -113;

    /// <summary>Stands for every error that has no name here.</summary>
    public const int Failed = -5;
}
