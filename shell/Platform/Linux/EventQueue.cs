using System.Buffers.Binary;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>The event queue of Linux (epoll).</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe partial class EventQueue : IEventQueue
{
    private const int EventsMax = 256;
    private const int Add = 1;
    private const int Delete = 2;
    private const int Modify = 3;
    private const int CloseOnExec = 0x80000;
    private const int NoWaiting = 0x800;
    private const int Interrupted = 4;

    private const long PollMax = 100_000;
    private const long CreditMax = 2_000_000;

    // Of edges, a timer that rings again is told once more without having been read.
    private const uint EdgeTriggered = 1u << 31;

    // The kernel packs its structure on x86-64 only.
    private static readonly int EventBytes =
        RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : 16;

    private readonly int _queue = Checked("epoll_create1", CreateQueue(CloseOnExec));
    private readonly MonotonicTimer _alarm = new();
    private readonly int _wake = Checked("eventfd", CreateCounter(0, CloseOnExec | NoWaiting));
    private readonly byte[] _events = new byte[EventsMax * EventBytes];
    private readonly bool _mayPoll;
    private long _alarmAt = long.MaxValue;
    private long _wokeAt = Stopwatch.GetTimestamp();

    // Above zero while its thread has lately worked longer than it has waited. In nanoseconds.
    private long _credit;

    public EventQueue(bool mayPoll = false)
    {
        _mayPoll = mayPoll && Environment.ProcessorCount > 1;
        Watch(_alarm.Descriptor, DescriptorEvents.Readable, -1, EdgeTriggered);
        Watch(_wake, DescriptorEvents.Readable, -1, EdgeTriggered);
    }

    public void Watch(int descriptor, DescriptorEvents events, long key) => Watch(descriptor, events, key, 0);

    public void Change(int descriptor, DescriptorEvents events, long key) =>
        Control(Modify, descriptor, (uint)events, key);

    public void Forget(int descriptor) => Control(Delete, descriptor, 0, 0);

    public void Wake()
    {
        var one = 1L;
        _ = Write(_wake, &one, sizeof(long));
    }

    public int Wait(long until, long now)
    {
        if (!_mayPoll) return Sleep(until, now);
        _credit += now - _wokeAt;
        var count = _credit > 0 && until > now ? Poll(Math.Min(until, now + PollMax)) : 0;
        if (count == 0) count = Sleep(until, Stopwatch.GetTimestamp());
        _wokeAt = Stopwatch.GetTimestamp();
        _credit = Math.Clamp(_credit - (_wokeAt - now), -CreditMax, CreditMax);
        return count;
    }

    public (long Key, DescriptorEvents Events) this[int index]
    {
        get
        {
            var one = _events.AsSpan(index * EventBytes, EventBytes);
            return (
                BinaryPrimitives.ReadInt64LittleEndian(one[^sizeof(long)..]),
                (DescriptorEvents)BinaryPrimitives.ReadInt32LittleEndian(one));
        }
    }

    public void Dispose()
    {
        _alarm.Dispose();
        NativeProcess.Close(_wake);
        NativeProcess.Close(_queue);
    }

    // To wake a thread costs its waker an interrupt, and the kernel may move the thread to the waker's core.
    private int Poll(long until)
    {
        var count = Collect(0);
        while (count == 0 && Stopwatch.GetTimestamp() < until) count = Collect(0);
        return count;
    }

    private int Sleep(long until, long now)
    {
        if (until > now) SetAlarm(until, now);
        return Collect(until > now ? -1 : 0);
    }

    private int Collect(int milliseconds)
    {
        fixed (byte* events = _events)
        {
            var count = Wait(_queue, events, EventsMax, milliseconds);
            if (count >= 0) return count;
            var error = Marshal.GetLastPInvokeError();
            return error == Interrupted ? 0 : throw NativeProcess.Failure("epoll_wait", error);
        }
    }

    // An alarm that rings too early costs less than setting it each time.
    private void SetAlarm(long until, long now)
    {
        if (_alarmAt > now && _alarmAt <= until) return;
        _alarmAt = until;
        if (until != long.MaxValue) _alarm.Set(until);
    }

    private void Watch(int descriptor, DescriptorEvents events, long key, uint mode) =>
        Control(Add, descriptor, (uint)events | mode, key);

    private void Control(int operation, int descriptor, uint events, long key)
    {
        var one = stackalloc byte[16];
        *(uint*)one = events;
        *(long*)(one + EventBytes - sizeof(long)) = key;
        _ = Checked("epoll_ctl", Control(_queue, operation, descriptor, one));
    }

    private static int Checked(string call, int result) =>
        result >= 0 ? result : throw NativeProcess.Failure(call, Marshal.GetLastPInvokeError());

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int CreateQueue(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(int queue, int operation, int descriptor, byte* one);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int Wait(int queue, byte* events, int count, int milliseconds);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    private static partial int CreateCounter(uint value, int flags);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, long* value, nint length);
}
