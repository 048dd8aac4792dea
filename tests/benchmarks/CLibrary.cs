using System.Runtime.InteropServices;

namespace Hyperscale.Det.Benchmarks;

/// <summary>System calls that .NET does not offer.</summary>
internal static class CLibrary
{
    public static readonly MessageCall ReceiveMessage = Find<MessageCall>("recvmsg");
    public static readonly ClockCall ReadClock = Find<ClockCall>("clock_gettime");
    public static readonly AffinityCall SetAffinity = Find<AffinityCall>("sched_setaffinity");

    public delegate nint MessageCall(int socket, [In, Out] long[] header, int flags);

    public delegate int ClockCall(int clock, [Out] long[] time);

    public delegate int AffinityCall(int thread, nint bytes, byte[] cores);

    private static T Find<T>(string name) => Marshal.GetDelegateForFunctionPointer<T>(
        NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name));
}
