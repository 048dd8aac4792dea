using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Sim.Load.World;
using Hyperscale.Det.Tests.Shell.Load.Generator;

namespace Hyperscale.Det.Tests.Shell.Load.Targets;

/// <summary>Like a <see cref="ScriptedTarget"/>, on the simulator's network and clock. So its loads take no
/// real time, and come out the same on a busy machine.</summary>
/// <remarks>A round trip takes 2 ms, and a system call 2 microseconds.</remarks>
internal sealed class VirtualTarget
{
    /// <summary>A second server, with the same script.</summary>
    public const string OtherUrl = "http://other.test";

    private readonly Func<ScriptedRequest, ScriptedResponse> _script;
    private readonly Dictionary<string, string> _files = [];
    private readonly List<ScriptedRequest> _requests = [];
    private readonly LoadPlan _plan;
    private readonly Internet _internet;
    private readonly Processor _processor;

    /// <param name="faults">Their times count from the start of the first load.</param>
    public VirtualTarget(Func<ScriptedRequest, ScriptedResponse> script, params LoadFault[] faults)
    {
        var agenda = new Agenda();
        var timetable = new FaultTimes(faults, agenda);
        (_script, _plan) = (script, LoadPlan.Calm(1, new LoadJob("", _files)));
        _internet = new Internet(agenda, _plan.Network, timetable, new Rng(1), new WireLog())
        {
            Accept = socket => new Connection(this, socket, ++Connections),
        };
        _processor = new Processor(agenda, _plan.Machines, new Rng(1), _internet.Log.Stalls);
    }

    public string Url => "http://shop.test";

    /// <summary>All requests that arrived in full, in that order.</summary>
    public IReadOnlyList<ScriptedRequest> Requests => _requests;

    public int Connections { get; private set; }

    /// <summary>Its loads find this file.</summary>
    public VirtualTarget With(string file, string text)
    {
        _files[file] = text;
        return this;
    }

    /// <summary>Runs loads side by side, as workers do, and adds their numbers.</summary>
    /// <param name="stop">After this time they are cut off.</param>
    public AttemptStats Run(IEnumerable<HttpLoadConfig> orders, Duration? stop = null)
    {
        var (threads, loads, running) = (new LoopThreads(_internet, _processor), new List<HttpLoad>(), 0);
        foreach (var config in orders)
        {
            var host = new VirtualHost(_plan, _internet, _processor);
            Assert.True(HttpLoad.TryCreate(config, host, out var load, out var fault), fault);
            loads.Add(load);
            load.Begin();
            running++;
            threads.Start(load.Threads, host.Generator, () => running--);
            if (stop is { } after) threads.At(_internet.Agenda.Now + after, load.Stop);
        }

        threads.RunUntil(() => running == 0);
        var stats = loads.ConvertAll(load => load.Snapshot().Stats);
        loads.ForEach(load => load.Dispose());
        return stats is [var only] ? only : AttemptStats.Sum(stats);
    }

    public AttemptStats Run(HttpLoadConfig config) => Run([config]);

    public AttemptStats RunAll(IEnumerable<TestConfig> orders) =>
        Run(orders.Select(config => (HttpLoadConfig)config));

    private static Duration Of(TimeSpan time) => new(time.Ticks * TimeSpan.NanosecondsPerTick);

    private sealed class Connection(VirtualTarget target, TcpSocket socket, int number) : IPeer
    {
        private int _asked;
        private bool _isClosed;

        private Agenda Agenda => target._internet.Agenda;

        public int Read(ReadOnlySpan<byte> bytes, long position, Moment sent)
        {
            var text = Encoding.Latin1.GetString(bytes);
            if (!ScriptedRequest.IsWhole(text)) return 0;
            socket.Up.OnArrival(position + bytes.Length, () => Take(text));
            return bytes.Length;
        }

        public void OnClosed() => _isClosed = true;

        private void Take(string text)
        {
            if (_isClosed) return;
            var (request, asked) = (new ScriptedRequest(target._requests.Count + 1, number, text), ++_asked);
            target._requests.Add(request);
            var response = target._script(request);
            var at = Agenda.Now + Of(response.Delay);
            foreach (var (i, piece) in response.Pieces.Index())
                Agenda.At(at += i == 0 ? Duration.Zero : Of(response.Pause), () => Send(piece));
            if (response.ClosesAfter is { } idle) Agenda.At(at + Of(idle), () => CloseAfter(asked));
        }

        private void Send(string piece)
        {
            if (_isClosed) return;
            socket.Down.Write(Encoding.Latin1.GetBytes(piece));
            socket.Down.Flush();
        }

        private void CloseAfter(int asked)
        {
            if (_isClosed || asked != _asked) return;
            _isClosed = true;
            socket.CloseByServer(lingers: false);
        }
    }
}
