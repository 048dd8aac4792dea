using System.Runtime.InteropServices;

namespace Hyperscale.Det.Shell.Platform;

/// <summary>On Linux, .NET needs OpenSSL for every hash and random key, and aborts the process without it.
/// </summary>
internal static class CryptoLibrary
{
    private static readonly string[] Versions = ["3", "1.1", "4", "1.0.2", "1.0.0", "10"];

    /// <summary>What to tell the user; null if the library is there.</summary>
    public static string? Fault => !OperatingSystem.IsLinux()
        || Array.Exists(Versions, version => NativeLibrary.TryLoad($"libssl.so.{version}", out _))
            ? null
            : "this machine has no OpenSSL (libssl.so.3), which is needed also without TLS; install it, "
                + "for example with 'apt install libssl3' or 'dnf install openssl-libs'";
}
