using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class TargetAddressTests
{
    private static readonly IPAddress First = IPAddress.Parse("127.0.0.1");
    private static readonly IPAddress Second = IPAddress.Parse("127.0.0.2");

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task Localhost_works_whichever_loopback_address_listens(string address)
    {
        // The load tries 127.0.0.1 first, where another test could else listen on the same port.
        using var refusing = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(First, 0));
        var port = address == "::1" ? ((IPEndPoint)refusing.LocalEndPoint!).Port : 0;
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok, IPAddress.Parse(address), port);
        var stats = await Loads.RunAsync(Loads.Counted($"http://localhost:{target.Port}/", 4, vus: 2));
        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(4, stats.Requests);
        Assert.Equal(stats.Requests, target.Requests.Count);
    }

    [Fact]
    public async Task Load_follows_the_name_to_its_new_address()
    {
        using var old = new ScriptedTarget(_ => ScriptedResponse.Ok, First);
        using var next = new ScriptedTarget(_ => ScriptedResponse.Ok, Second, old.Port);
        var stats = await RunAsync(
            old.Port, () => next.Requests.Count > 5, () => old.Requests.Count < 5 ? [First] : [Second]);
        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(1, old.Connections);
        Assert.Equal(1, next.Connections);
        // The stop has cut off a request, which the target may still be reading.
        Loads.HoldUntil(() => stats.Requests == old.Requests.Count + next.Requests.Count);
    }

    [Fact]
    public async Task A_connection_is_kept_while_look_ups_take_turns_with_the_addresses()
    {
        using var first = new ScriptedTarget(_ => ScriptedResponse.Ok, First);
        using var second = new ScriptedTarget(_ => ScriptedResponse.Ok, Second, first.Port);
        var lookUps = 0;
        var stats = await RunAsync(
            first.Port, () => Volatile.Read(ref lookUps) > 10,
            () => first.Connections == 0 || ++lookUps % 3 == 0 ? [First] : [Second]);
        Assert.Equal("", Loads.Errors(stats));
        Assert.InRange(lookUps, 11, 1 + (stats.Ran.Milliseconds / 50));
        Assert.Equal((1, 0), (first.Connections, second.Connections));
    }

    [Fact]
    public async Task An_address_that_does_not_answer_is_left_for_the_next_one_by_all_connections()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.OkAndClose, First);
        using var silent = new SilentListener(IPAddress.IPv6Loopback, target.Port);
        var stats = await RunAsync(
            target.Port, () => target.Requests.Count >= 10, () => [IPAddress.IPv6Loopback, First], users: 2,
            timeoutMilliseconds: 3000);
        Assert.Equal("", Loads.Errors(stats));
        // Only the first connection of each user waits for half of the timeout.
        Assert.Equal(2, stats.Latency.CountAbove(Duration.FromMilliseconds(1400)));
        Loads.HoldUntil(() => stats.Requests == target.Requests.Count);
    }

    [Fact]
    public void The_error_that_tells_most_names_why_no_address_could_be_reached()
    {
        const int Refused = -111, Unreachable = -101, NoPort = SocketResults.NoPortFree;
        var (v4, v6) = (AddressFamily.InterNetwork, AddressFamily.InterNetworkV6);
        (int Error, AddressFamily Family)[] ranked =
        [
            // A machine without IPv6 says this of each IPv6 address.
            (NoPort, v6), (Unreachable, v6), (NoPort, v4), (Refused, v4),
        ];
        var weights = ranked.Select(one => SocketErrors.WeightOf(one.Error, one.Family)).ToList();
        Assert.Equal(weights.Distinct().Order(), weights);
        Assert.Equal(weights[0], SocketErrors.WeightOf(SocketResults.ForeignAddress, v6));
    }

    [Fact]
    public async Task Users_spread_over_the_addresses_and_leave_out_those_that_refuse()
    {
        var refused = IPAddress.Parse("127.0.0.3");
        using var first = new ScriptedTarget(_ => ScriptedResponse.Ok, First);
        using var second = new ScriptedTarget(_ => ScriptedResponse.Ok, Second, first.Port);
        var stats = await RunAsync(
            first.Port, () => first.Connections + second.Connections >= 6, () => [First, refused, Second],
            users: 6);
        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal((3, 3), (first.Connections, second.Connections));
    }

    [Fact]
    public async Task A_name_without_an_address_is_an_error_for_each_look_up()
    {
        var lookUps = 0;
        var stats = await RunAsync(1, () => Volatile.Read(ref lookUps) >= 3, () =>
        {
            lookUps++;
            throw new SocketException((int)SocketError.HostNotFound);
        });
        Assert.Equal($"name not resolved {stats.Requests}", Loads.Errors(stats));
        Assert.InRange(stats.Requests, 1, lookUps);
    }

    private static Task<AttemptStats> RunAsync(
        int port, Func<bool> isEnough, Func<IPAddress[]> lookUp, int users = 1,
        int timeoutMilliseconds = 5000)
    {
        var config = Loads.Config($"http://moving.example:{port}/", 20_000, vus: users) with
        {
            TimeoutNanoseconds = timeoutMilliseconds * 1_000_000L,
        };
        return Loads.RunAsync(
            config,
            load =>
            {
                if (isEnough()) load.Stop();
            },
            new HurriedHost(lookUp));
    }

    /// <summary>Looks names up every 100 ms.</summary>
    private sealed class HurriedHost(Func<IPAddress[]> lookUp)
        : SystemHost((_, _) => Task.FromResult(lookUp()))
    {
        public override IDisposable Follow(string name, Func<IPAddress[], Duration> take) =>
            base.Follow(name, found => Duration.Shorter(take(found), Duration.FromMilliseconds(100)));
    }

    /// <summary>Takes no further connection and does not refuse one either, as a network that drops packets.
    /// </summary>
    private sealed class SilentListener : IDisposable
    {
        private readonly Socket _listener;
        private readonly List<Socket> _queue = [];

        public SilentListener(IPAddress address, int port)
        {
            _listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            _listener.Bind(new IPEndPoint(address, port));
            _listener.Listen(0);
            for (var i = 0; i < 4; i++)
            {
                var queued = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                _queue.Add(queued);
                _ = queued.ConnectAsync(_listener.LocalEndPoint!).WaitAsync(TimeSpan.FromMilliseconds(100))
                    .ContinueWith(connecting => connecting.Exception, TaskScheduler.Default).Wait(500);
            }
        }

        public void Dispose()
        {
            foreach (var queued in _queue) queued.Dispose();
            _listener.Dispose();
        }
    }
}
