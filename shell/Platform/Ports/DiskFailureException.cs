using System.Globalization;
using System.Runtime.InteropServices;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>The system refused a disk operation. Never retried on the same file: after a failed sync nobody
/// knows what is on disk.</summary>
public sealed class DiskFailureException : IOException
{
    private const int NoSpace = 28;
    private const int OverQuota = 122;
    private const int WindowsDiskFull = unchecked((int)0x80070070);
    private const int WindowsHandleDiskFull = unchecked((int)0x80070027);

    public DiskFailureException(string file, string operation, int errorNumber)
        : this(file, operation, Describe(file, errorNumber)) => ErrorNumber = errorNumber;

    public DiskFailureException(string file, string operation, string reason)
        : base($"{operation} of {file} failed: {reason}")
    {
        File = file;
        Operation = operation;
    }

    /// <summary>From what .NET has thrown.</summary>
    internal DiskFailureException(string file, string operation, Exception cause)
        : this(file, operation, IsFull(cause) ? WithAdvice(file, "the disk is full") : cause.Message) =>
        ErrorNumber = IsFull(cause) ? NoSpace : 0;

    public string File { get; }

    public string Operation { get; }

    /// <summary>The system's errno; 0 where there is none.</summary>
    public int ErrorNumber { get; }

    /// <summary>Whether the system refused for want of room.</summary>
    internal static bool IsFull(int errorNumber) => errorNumber is NoSpace or OverQuota;

    private static string Describe(string file, int number)
    {
        var cause = string.Create(
            CultureInfo.InvariantCulture, $"{Marshal.GetPInvokeErrorMessage(number)} (errno {number})");
        return IsFull(number) ? WithAdvice(file, cause) : cause;
    }

    private static bool IsFull(Exception cause) =>
        cause.HResult is NoSpace or OverQuota or WindowsDiskFull or WindowsHandleDiskFull;

    private static string WithAdvice(string file, string cause) =>
        $"{cause}. Free some space on the disk of {Path.GetDirectoryName(file)} and start again";
}

/// <summary>A data directory that this node may not use: locked, foreign, damaged or of another version.
/// </summary>
public sealed class DataDirectoryException(string message) : IOException(message);
