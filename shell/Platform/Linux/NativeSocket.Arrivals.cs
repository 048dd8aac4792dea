using System.Diagnostics;
using System.Runtime.InteropServices;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Receives bytes with the time at which the kernel got them.</summary>
internal sealed unsafe partial class NativeSocket
{
    // SO_TIMESTAMPNS; its control message has the same number.
    private const int Timestamps = 35;
    private const int Peek = 2;

    // TCP_INFO, and where these are in it, in 32-bit words: tcpi_last_data_recv, tcpi_rtt,
    // tcpi_total_retrans, and from Linux 5.4 on tcpi_rcv_ooopack.
    private const int TcpInfo = 11;
    private const int DataAgeAt = 13;
    private const int RoundTripAt = 17;
    private const int RetransmitsAt = 25;
    private const int EarlySegmentsAt = 56;

    private const int CoarseClock = 6;

    private const long OffsetAgeMax = 10_000_000;
    private const long OffsetErrorMax = 5_000;

    // The kernel counts the age of data in these.
    private static readonly long Tick = TickLength();

    [ThreadStatic]
    private static long _stamp;

    // The kernel stamps by the wall clock, which can be set at any time. This is how far it is ahead.
    private long _offset;
    private long _offsetAt = -OffsetAgeMax;

    public int Receive(int socket, Span<byte> buffer) => Receive(socket, buffer, 0, ref _stamp);

    public long TakeArrival()
    {
        var stamp = _stamp;
        _stamp = 0;
        return Monotonic(stamp);
    }

    public long PeekArrival(int socket, Span<byte> scratch)
    {
        var stamp = 0L;
        _ = Receive(socket, scratch, Peek, ref stamp);
        return Monotonic(stamp);
    }

    public SegmentOrder OrderOf(int socket)
    {
        var info = stackalloc int[EarlySegmentsAt + 1];
        var size = (EarlySegmentsAt + 1) * sizeof(int);
        if (GetOption(socket, Tcp, TcpInfo, info, &size) != 0 || size <= DataAgeAt * sizeof(int))
            return SegmentOrder.Kept;
        var early = size > EarlySegmentsAt * sizeof(int) ? (uint?)info[EarlySegmentsAt] : null;
        if (early == 0) return SegmentOrder.Kept;
        // Only a segment that comes in order sets this age, as does one that fills a gap.
        var now = Stopwatch.GetTimestamp();
        var readable = now - ((uint)info[DataAgeAt] * 1_000_000L);
        return new SegmentOrder(early, readable - Tick, Math.Min(readable + Tick, now));
    }

    public long? ConnectTimeOf(int socket)
    {
        var info = stackalloc int[RetransmitsAt + 1];
        var size = (RetransmitsAt + 1) * sizeof(int);
        if (GetOption(socket, Tcp, TcpInfo, info, &size) != 0 || size <= RetransmitsAt * sizeof(int))
            return null;
        // After a lost SYN, the round trip is only that of the last one.
        return info[RetransmitsAt] == 0 && info[RoundTripAt] > 0 ? info[RoundTripAt] * 1000L : null;
    }

    private static int Receive(int socket, Span<byte> buffer, int flags, ref long stamp)
    {
        fixed (byte* start = buffer)
        {
            var part = new Part(start, buffer.Length);
            var control = default(Stamp);
            var header = new Header { Parts = &part, PartCount = 1, Control = &control };
            while (true)
            {
                header.ControlLength = sizeof(Stamp);
                var received = (int)ReceiveMessage(socket, &header, flags);
                if (received > 0)
                    stamp = control.Type == Timestamps ? (control.Seconds * 1_000_000_000) + control.Rest : 0;
                if (received >= 0) return received;
                var error = Marshal.GetLastSystemError();
                if (error != Interrupted) return -error;
            }
        }
    }

    private static long TickLength()
    {
        var length = stackalloc long[2];
        // No kernel ticks less than 100 times a second.
        return ClockResolution(CoarseClock, length) == 0 ? length[1] : 10_000_000;
    }

    private long Monotonic(long stamp)
    {
        if (stamp == 0) return 0;
        var now = Stopwatch.GetTimestamp();
        if (now - Volatile.Read(ref _offsetAt) >= OffsetAgeMax) CompareClocks();
        // A wall clock that was just set gives a time in the future, or one before the request.
        return Math.Clamp(stamp - Volatile.Read(ref _offset), 0, now);
    }

    // A thread that loses its processor between the readings keeps the old offset.
    private void CompareClocks()
    {
        var before = Stopwatch.GetTimestamp();
        var wall = (DateTime.UtcNow - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        var after = Stopwatch.GetTimestamp();
        if (after - before > OffsetErrorMax) return;
        Volatile.Write(ref _offset, wall - after);
        Volatile.Write(ref _offsetAt, after);
    }

    [LibraryImport("libc", EntryPoint = "recvmsg"), SuppressGCTransition]
    private static partial nint ReceiveMessage(int socket, Header* header, int flags);

    [LibraryImport("libc", EntryPoint = "clock_getres")]
    private static partial int ClockResolution(int clock, long* length);

    // struct iovec
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct Part(byte* start, nint length)
    {
        private readonly byte* _start = start;
        private readonly nint _length = length;
    }

    // struct msghdr
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    private struct Header
    {
        [FieldOffset(16)]
        public Part* Parts;

        [FieldOffset(24)]
        public nint PartCount;

        [FieldOffset(32)]
        public Stamp* Control;

        [FieldOffset(40)]
        public nint ControlLength;
    }

    // struct cmsghdr with a struct timespec
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Stamp
    {
        [FieldOffset(12)]
        public int Type;

        [FieldOffset(16)]
        public long Seconds;

        [FieldOffset(24)]
        public long Rest;
    }
}
