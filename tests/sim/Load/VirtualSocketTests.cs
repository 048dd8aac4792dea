using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Tests.Sim.Load;

/// <summary>The virtual sockets behave as those of Linux do, where the generator relies on it.</summary>
public sealed class VirtualSocketTests
{
    private static readonly Duration RoundTrip = Duration.FromMilliseconds(10);

    private readonly Agenda _agenda = new();
    private readonly byte[] _buffer = new byte[100];
    private VirtualSockets _sockets = null!;
    private TcpSocket _server = null!;

    [Fact]
    public void An_event_is_told_again_until_its_bytes_are_read()
    {
        var socket = Connect();
        using var queue = _sockets.NewQueue();
        queue.Watch(socket, DescriptorEvents.Readable, key: 7);
        Respond("hello"u8);
        Pass(RoundTrip);

        Assert.Equal(2, _sockets.Receive(socket, _buffer.AsSpan(0, 2)));
        Assert.Equal(1, queue.Wait(0, 0));
        Assert.Equal((7, DescriptorEvents.Readable), queue[0]);
        Assert.Equal(3, _sockets.Receive(socket, _buffer));
        Assert.Equal(0, queue.Wait(0, 0));
        Assert.Equal(SocketResults.WouldWait, _sockets.Receive(socket, _buffer));
    }

    [Fact]
    public void A_late_read_has_the_time_at_which_its_bytes_came()
    {
        var socket = Connect();
        var response = Respond("hello"u8);
        Pass(Duration.FromSeconds(1));

        Assert.Equal(5, _sockets.Receive(socket, _buffer));
        Assert.Equal(response.Arrived!.Value.Nanoseconds, _sockets.TakeArrival());
        Assert.Equal(0, _sockets.TakeArrival());
    }

    [Fact]
    public void Bytes_behind_a_lost_segment_keep_their_early_stamp_and_the_socket_tells_the_later_time()
    {
        // With this seed, the first of the two segments is lost.
        var socket = Connect(new NetworkPlan { RoundTrip = RoundTrip, LossesPerMille = 300 }, seed: 1);
        Respond("head"u8);
        var body = Respond("body"u8);
        Pass(Duration.FromSeconds(1));

        Assert.Equal(8, _sockets.Receive(socket, _buffer));
        var (readable, order) = (body.Arrived!.Value.Nanoseconds, _sockets.OrderOf(socket));
        Assert.True(_sockets.TakeArrival() <= readable - RoundTrip.Nanoseconds);
        Assert.Equal(1u, order.Early);
        Assert.InRange(readable, order.ReadableFrom, order.ReadableBy);
    }

    [Fact]
    public void A_full_socket_takes_more_once_its_bytes_are_acknowledged()
    {
        var socket = Connect(new NetworkPlan { RoundTrip = RoundTrip, SendBufferBytes = 60 });

        Assert.Equal(60, _sockets.Send(socket, _buffer));
        Assert.Equal(SocketResults.WouldWait, _sockets.Send(socket, _buffer.AsSpan(60)));
        Pass(RoundTrip * 2);
        Assert.Equal(40, _sockets.Send(socket, _buffer.AsSpan(60)));
    }

    [Fact]
    public void A_close_that_crosses_a_request_leaves_it_unacknowledged()
    {
        var socket = Connect();
        _server.CloseByServer(lingers: false);
        Assert.Equal(3, _sockets.Send(socket, "GET"u8));
        Pass(RoundTrip * 10);

        Assert.Equal(0, _sockets.Receive(socket, _buffer));
        Assert.Equal(3, _sockets.UnacknowledgedOf(socket));
        Assert.Equal(SocketResults.BrokenPipe, _sockets.Send(socket, "GET"u8));
    }

    [Fact]
    public void A_close_acknowledges_a_request_that_has_arrived()
    {
        var socket = Connect();
        _sockets.Send(socket, "GET"u8);
        Pass(RoundTrip);
        _server.CloseByServer(lingers: false);
        Pass(RoundTrip);

        Assert.Equal(0, _sockets.Receive(socket, _buffer));
        Assert.Equal(0, _sockets.UnacknowledgedOf(socket));
    }

    [Fact]
    public void A_reset_is_told_once_after_the_bytes_before_it()
    {
        var socket = Connect();
        Respond("half"u8);
        _server.ResetByServer();
        Pass(RoundTrip);

        Assert.Equal(4, _sockets.Receive(socket, _buffer));
        Assert.Equal(SocketResults.Reset, _sockets.Receive(socket, _buffer));
        Assert.Equal(0, _sockets.Receive(socket, _buffer));
    }

    [Fact]
    public void A_refused_connection_has_an_error_and_no_time()
    {
        var socket = Connect(fault: LoadFaultKind.Refuse);

        Assert.Equal(SocketResults.Refused, _sockets.ErrorOf(socket));
        Assert.Null(_sockets.ConnectTimeOf(socket));
    }

    [Fact]
    public void A_connection_whose_first_SYN_was_lost_comes_a_second_later_and_has_no_time()
    {
        var socket = Connect(fault: LoadFaultKind.Silence);
        Assert.Null(_server);
        Pass(Duration.FromSeconds(1));

        Assert.NotNull(_server);
        Assert.Null(_sockets.ConnectTimeOf(socket));
    }

    [Fact]
    public void A_timer_counts_the_rings_that_nobody_has_read()
    {
        Connect();
        using var timer = _sockets.NewTimer();
        timer.Set((_agenda.Now + RoundTrip).Nanoseconds, RoundTrip.Nanoseconds);
        Pass(RoundTrip * 3);

        Assert.Equal(3, timer.ReadRings());
        Assert.Equal(0, timer.ReadRings());
    }

    private int Connect(NetworkPlan? plan = null, LoadFaultKind? fault = null, ulong seed = 1)
    {
        var (log, rng) = (new WireLog(), new Rng(seed));
        var faults = new FaultTimes(fault is { } kind ? [new(kind, Duration.Zero, RoundTrip)] : [], _agenda);
        var internet = new Internet(_agenda, plan ?? new() { RoundTrip = RoundTrip }, faults, rng, log)
        {
            Accept = socket =>
            {
                _server = socket;
                return new Listener();
            },
        };
        _sockets = new VirtualSockets(internet, new Processor(_agenda, new MachinePlan(), rng, log.Stalls));
        var socket = _sockets.Open(AddressFamily.InterNetwork);
        var server = new IPEndPoint(internet.Names.LookUp(LoadJob.Hosts[0])[0], 80);
        Assert.Equal(SocketResults.InProgress, _sockets.Connect(socket, server.Serialize()));
        Pass(RoundTrip * 2);
        return socket;
    }

    private Delivery Respond(ReadOnlySpan<byte> bytes)
    {
        _server.Down.Write(bytes);
        var delivery = _server.Down.Mark();
        _server.Down.Flush();
        return delivery;
    }

    private void Pass(Duration time) => _agenda.RunUntil(_agenda.Now + time);

    private sealed class Listener : IPeer
    {
        public int Read(ReadOnlySpan<byte> bytes, long position, Moment sent) => bytes.Length;

        public void OnClosed()
        {
        }
    }
}
