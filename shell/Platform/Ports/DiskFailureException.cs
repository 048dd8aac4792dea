using System.Globalization;
using System.Runtime.InteropServices;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>The system refused a disk operation. Never retried on the same file: after a failed sync nobody
/// knows what is on disk.</summary>
public sealed class DiskFailureException : IOException
{
    private const int NoSpace = 28;
    private const int OverQuota = 122;

    public DiskFailureException(string file, string operation, int errorNumber)
        : this(file, operation, Describe(file, errorNumber)) => ErrorNumber = errorNumber;

    public DiskFailureException(string file, string operation, string reason)
        : base($"{operation} of {file} failed: {reason}")
    {
        File = file;
        Operation = operation;
    }

    public string File { get; }

    public string Operation { get; }

    /// <summary>The system's errno; 0 where the operation did less than asked without an error.</summary>
    public int ErrorNumber { get; }

    /// <summary>Whether the system refused for want of room.</summary>
    internal static bool IsFull(int errorNumber) => errorNumber is NoSpace or OverQuota;

    private static string Describe(string file, int number)
    {
        var cause = string.Create(
            CultureInfo.InvariantCulture, $"{Marshal.GetPInvokeErrorMessage(number)} (errno {number})");
        return IsFull(number)
            ? $"{cause}. Free some space on the disk of {Path.GetDirectoryName(file)} and start again"
            : cause;
    }
}

/// <summary>A data directory that this node may not use: locked, foreign, damaged or of another version.
/// </summary>
public sealed class DataDirectoryException(string message) : IOException(message);
