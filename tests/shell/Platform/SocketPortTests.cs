using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Portable;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Platform;

/// <summary>What the load generator relies on, whichever sockets it has.</summary>
public sealed class SocketPortTests
{
    private const long Millisecond = 1_000_000;
    private const long Patience = 30_000 * Millisecond;
    private const long Key = 7;

    public static TheoryData<string> Names => Platforms.Names;

    private static long Now => new SystemHost().Nanoseconds;

    [Theory]
    [MemberData(nameof(Names))]
    public void A_socket_is_readable_until_all_was_read(string platform)
    {
        using var pair = new Pair(platform);
        var buffer = new byte[2];
        Assert.Equal(SocketResults.WouldWait, pair.Sockets.Receive(pair.Own, buffer));

        pair.Server.Send("abc"u8);
        pair.Await(DescriptorEvents.Readable);
        Assert.Equal(2, pair.Sockets.Receive(pair.Own, buffer));
        pair.Await(DescriptorEvents.Readable);
        Assert.Equal((1, 'c'), (pair.Sockets.Receive(pair.Own, buffer), (char)buffer[0]));

        Assert.Equal(0, pair.Queue.Wait(0, Now));
    }

    [Theory]
    [MemberData(nameof(Names))]
    [NeedsLinux]
    public void A_reset_behind_bytes_that_fill_a_buffer_is_no_close(string platform)
    {
        using var pair = new Pair(platform);
        var buffer = new byte[8192];
        pair.Server.Send(new byte[4096]);
        pair.Await(DescriptorEvents.Readable);
        pair.Server.Close(0);

        Assert.Equal(4096, pair.Sockets.Receive(pair.Own, buffer));
        pair.Await(DescriptorEvents.Readable);
        Assert.Equal(SocketResults.Reset, pair.Sockets.Receive(pair.Own, buffer));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task More_than_the_socket_takes_goes_both_ways_in_order(string platform)
    {
        using var pair = new Pair(platform);
        var (sent, received) = (RandomNumberGenerator.GetBytes(24 << 20), new byte[24 << 20]);
        int written = 0, read = 0;
        while (written < sent.Length && pair.Send(sent.AsSpan(written)) is > 0 and var taken)
            written += taken;
        Assert.InRange(written, 1, sent.Length);

        using var stream = new NetworkStream(pair.Server);
        var echo = stream.CopyToAsync(stream, TestContext.Current.CancellationToken);
        while (read < sent.Length)
        {
            var writable = written < sent.Length ? DescriptorEvents.Writable : DescriptorEvents.None;
            pair.Await(DescriptorEvents.Readable | writable);
            if (written < sent.Length) written += pair.Send(sent.AsSpan(written));
            var length = pair.Sockets.Receive(pair.Own, received.AsSpan(read));
            Assert.True(length is > 0 or SocketResults.WouldWait, $"receive gave {length}");
            read += Math.Max(0, length);
        }

        Assert.True(sent.AsSpan().SequenceEqual(received));
        pair.Close();
        await echo;
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_close_while_it_waits_for_bytes_is_no_reset_for_the_server(string platform)
    {
        using var pair = new Pair(platform);
        pair.Queue.Change(pair.Own, DescriptorEvents.Readable, Key);
        Assert.Equal(0, pair.Queue.Wait(0, Now));

        pair.Close();

        Assert.Equal(0, pair.Server.Receive(new byte[1]));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void An_end_behind_the_last_bytes_is_told_before_they_are_read(string platform)
    {
        using var pair = new Pair(platform);
        pair.Server.Send("abc"u8);
        pair.Server.Shutdown(SocketShutdown.Send);

        var until = Now + Patience;
        var both = DescriptorEvents.Readable | DescriptorEvents.Ended;
        while (pair.Await(both) != both) Assert.True(Now < until);

        Assert.Equal(3, pair.Sockets.Receive(pair.Own, new byte[8]));
        pair.Await(DescriptorEvents.Readable);
        Assert.Equal(0, pair.Sockets.Receive(pair.Own, new byte[8]));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_closed_port_refuses(string platform)
    {
        var sockets = Platforms.SocketsOf(platform);
        using var taken = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        // macOS lets a connection wait for a port that is bound.
        var address = taken.LocalEndPoint!.Serialize();
        if (OperatingSystem.IsMacOS()) taken.Close();
        using var queue = sockets.NewQueue();
        var socket = sockets.Open(AddressFamily.InterNetwork);

        var result = sockets.Connect(socket, address);
        if (result == SocketResults.InProgress)
        {
            queue.Watch(socket, DescriptorEvents.Writable, Key);
            Await(queue);
            result = sockets.ErrorOf(socket);
        }

        sockets.Close(socket);
        Assert.Equal(SocketResults.Refused, result);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_timer_counts_the_rings_that_nobody_heard(string platform)
    {
        var sockets = Platforms.SocketsOf(platform);
        using var queue = sockets.NewQueue();
        using var timer = sockets.NewTimer();
        queue.Watch(timer.Descriptor, DescriptorEvents.Readable, Key);
        var first = Now - (35 * Millisecond);
        timer.Set(first, 10 * Millisecond);

        Await(queue);

        Assert.InRange(timer.ReadRings(), 4, 1 + ((Now - first) / (10 * Millisecond)));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_wake_before_the_wait_ends_it(string platform)
    {
        using var queue = Platforms.SocketsOf(platform).NewQueue();
        var until = Now + Patience;

        queue.Wake();
        queue.Wait(until, Now);

        Assert.True(Now < until);
    }

    [Theory]
    [InlineData(10_000_000, 100)]
    [InlineData(24_000_000, 41)]
    [InlineData(1_000_000_000, 1)]
    public void The_ticks_of_a_year_become_nanoseconds(long frequency, long nanosecondsOfOne)
    {
        const long Year = 365 * 86_400;

        Assert.Equal(
            (Year * 1_000_000_000) + nanosecondsOfOne,
            StopwatchClock.NanosecondsOf((Year * frequency) + 1, frequency));
    }

    private static DescriptorEvents Await(IEventQueue queue)
    {
        for (var until = Now + Patience; ; Assert.True(Now < until))
        {
            for (var i = queue.Wait(until, Now) - 1; i >= 0; i--)
                if (queue[i].Key == Key) return queue[i].Events;
        }
    }

    private sealed class Pair : IDisposable
    {
        private bool _isClosed;

        public Pair(string platform)
        {
            using var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            Sockets = Platforms.SocketsOf(platform);
            (Queue, Own) = (Sockets.NewQueue(), Sockets.Open(AddressFamily.InterNetwork));
            _ = Sockets.Connect(Own, listener.LocalEndpoint.Serialize());
            Queue.Watch(Own, DescriptorEvents.Writable, Key);
            SocketPortTests.Await(Queue);
            Assert.Equal(0, Sockets.ErrorOf(Own));
            Server = listener.AcceptSocket();
            Server.ReceiveTimeout = (int)(Patience / Millisecond);
        }

        public ISockets Sockets { get; }

        public IEventQueue Queue { get; }

        public int Own { get; }

        public Socket Server { get; }

        public DescriptorEvents Await(DescriptorEvents events)
        {
            Queue.Change(Own, events, Key);
            return SocketPortTests.Await(Queue);
        }

        public int Send(ReadOnlySpan<byte> bytes)
        {
            var sent = Sockets.Send(Own, bytes);
            Assert.True(sent is > 0 or SocketResults.WouldWait, $"send gave {sent}");
            return Math.Max(0, sent);
        }

        public void Close()
        {
            if (!_isClosed) Sockets.Close(Own);
            _isClosed = true;
        }

        public void Dispose()
        {
            Close();
            Queue.Dispose();
            Server.Dispose();
        }
    }
}
