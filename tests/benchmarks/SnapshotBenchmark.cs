using System.Diagnostics;
using Hyperscale.Det.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Benchmarks;

/// <summary>How long a snapshot of many live jobs stops a gate's loop: in steps, and all at once.</summary>
internal sealed class SnapshotBenchmark : IBenchmark
{
    private const int Jobs = 99_000;

    public string Name => "snapshot";

    public string Summary => "the longest step of a gate that takes a snapshot of 99,000 jobs [--strict]";

    public int Run(string[] options)
    {
        var goals = new Goals(options);
        Console.WriteLine($"{"",-10}{"MB",5}{"longest step ms",17}{"without GC",12}{"bytes a job",13}");
        Measure("warm-up", int.MaxValue);
        Measure("at once", int.MaxValue);
        goals.Speed("5 ms", Measure("in steps", GateConfig.Default.SnapshotStepBytes) <= 5);
        return goals.ExitCode;
    }

    private static double Measure(string name, int stepBytes)
    {
        var empty = GC.GetTotalMemory(forceFullCollection: true);
        var gate = new LoneGate(
            GateConfig.Default with { SnapshotEveryRecords = 1, SnapshotStepBytes = stepBytes });
        for (var job = 0; job < Jobs; job++) gate.Submit(job, Duration.FromMicroseconds(100));
        var bytes = (GC.GetTotalMemory(forceFullCollection: true) - empty) / Jobs;
        Invariant.Holds(gate.LiveJobs == Jobs);
        gate.AllowSnapshot();
        for (var job = Jobs; job < Jobs + 900; job++) gate.Submit(job, Duration.FromMilliseconds(10));
        Invariant.Holds(gate.SnapshotBytes > Jobs);
        var longest = gate.Steps.Max(step => step.Took).TotalMilliseconds;
        var own = gate.Steps.Max(step => step.Took - step.Collecting).TotalMilliseconds;
        Console.WriteLine($"{name,-10}{gate.SnapshotBytes / 1e6,5:F0}{longest,17:F1}{own,12:F1}{bytes,13}");
        return longest;
    }

    /// <summary>A gate whose disk and datacenter answer at once.</summary>
    private sealed class LoneGate
    {
        private readonly Queue<(INode Node, NodeInput Input)> _inputs = new();
        private readonly Outbox<NodeEffect> _outbox = new();
        private readonly GateNode _gate;
        private readonly INode[] _nodes;
        private Instant _now = Instant.Zero;
        private long _lsn;
        private bool _isTimed;

        public LoneGate(GateConfig config)
        {
            var (gate, manager) = (NodeId.Of("gate"), NodeId.Of("dc/manager"));
            var topology = new Topology("benchmark", [gate], [new DatacenterTopology("dc", [manager])]);
            _gate = new GateNode(gate, topology, config);
            _nodes = [_gate, new StandInManager(manager, topology)];
            foreach (var node in _nodes)
                Give(node, new NodeInput.Started(RecoveredLog.Nothing, 1, new BootId(1), Wall));
        }

        public Queue<(TimeSpan Took, TimeSpan Collecting)> Steps { get; } = [];

        public int LiveJobs => _gate.Ledger.LiveCount;

        public int SnapshotBytes { get; private set; }

        private WallTime Wall => new((_now - Instant.Zero).Milliseconds);

        public void Submit(int job, Duration after)
        {
            _now += after;
            foreach (var node in _nodes)
                if (node.NextDeadline <= _now) Give(node, new NodeInput.Tick(Wall));
            // Equal jobs would share their spec.
            var spec = SubmittedJob.Spec() with { Name = $"job-{job}" };
            var request = new ClientRequest.SubmitJob(spec, SubmittedJob.KeyOf(job));
            Give(_gate, new NodeInput.ClientRequested(job, request));
        }

        /// <summary>The snapshot of the empty gate is on disk only now, so the next one begins.</summary>
        public void AllowSnapshot()
        {
            _isTimed = true;
            Give(_gate, new NodeInput.SnapshotDurable(_lsn));
        }

        private void Give(INode first, NodeInput input)
        {
            _inputs.Enqueue((first, input));
            while (_inputs.TryDequeue(out var next))
            {
                _outbox.Clear();
                var (began, collected) = (Stopwatch.GetTimestamp(), GC.GetTotalPauseDuration());
                next.Node.Step(next.Input, _now, _outbox);
                if (_isTimed)
                    Steps.Enqueue((Stopwatch.GetElapsedTime(began), GC.GetTotalPauseDuration() - collected));
                foreach (var effect in _outbox) CarryOut(next.Node, effect);
            }
        }

        private void CarryOut(INode node, NodeEffect effect)
        {
            if (effect is NodeEffect.Append) _inputs.Enqueue((node, new NodeInput.Durable(++_lsn)));
            if (effect is NodeEffect.Snapshot snapshot) SnapshotBytes = snapshot.State.Length;
            if (effect is not NodeEffect.Send send) return;
            var other = _nodes.First(one => one != node);
            _inputs.Enqueue((other, new NodeInput.Received(node.Id, send.Message)));
        }
    }
}
