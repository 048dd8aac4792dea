using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Sim;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Io.Journals;

[Slow]
public sealed class JournalReplayTests
{
    private static readonly Dictionary<string, string> Nodes = new()
    {
        ["gate-1"] = NodeFile("""
            "nodeId": "gate-1", "role": "gate", "dataDirectory": "data/gate-1",
            "listen": "127.0.0.1:7101", "httpListen": "127.0.0.1:8400"
            """),
        ["manager-1"] = NodeFile("""
            "nodeId": "a/manager-1", "role": "manager", "datacenter": "a", "dataDirectory": "data/manager-1",
            "listen": "127.0.0.1:7201"
            """),
        ["worker-1"] = NodeFile("""
            "nodeId": "a/worker-1", "role": "worker", "datacenter": "a", "cores": 2
            """),
    };

    [Fact(Explicit = true)]
    public async Task Real_processes_that_ran_a_job_and_were_killed_replay_bit_for_bit()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, cancellation);
        await using var cluster = await ProcessCluster.StartAsync(
            Nodes, ("RETRY_BUDGET_DEFAULT", "7"), hasJournals: true);
        var submitted = await CliCall.RunAsync(
            "submit", Path.Combine(Examples.Directory, "cluster", "job.json"), "--wait",
            "--gate", cluster.Url, "--target", target.Url);
        Assert.Equal(0, submitted.Code);
        await cluster.RestartAsync("gate-1");
        await cluster.KillAsync("manager-1");
        var second = await CliProcess.RunAsync(
            "worker", "--config", cluster.FileOf("worker-1"), "--journal", cluster.JournalOf("worker-1"));
        var (code, output) = await SimProcess.Run("replay", "--journal", cluster.JournalOf("gate-1"));

        Assert.Contains("--journal: cannot use", second.Error, StringComparison.Ordinal);
        Assert.True(code == 0, output);
        Assert.Matches("(?s)start 1: gate-1.*start 2: gate-1.*the replay equals the journal", output);
        Assert.All(Nodes.Keys, node =>
        {
            var replay = RecordedWorker.Replay(File.ReadAllBytes(cluster.JournalOf(node)));
            Assert.Null(replay.Fault);
            Assert.Empty(replay.Starts.SelectMany(start => start.Findings));
            Assert.True(replay.Starts[0] is { EqualSteps: > 10, EqualStates: > 1 });
        });
    }

    [Theory]
    [InlineData("smoke", 1)]
    [InlineData("files", 2)]
    public void Every_state_of_nodes_under_simulated_faults_is_reproduced(string profile, ulong seed)
    {
        var plan = PlanGenerator.Generate(seed, Profile.Named(profile)!);
        var (topology, journals) = (WorldNames.Configured(plan.Topology), new List<MemoryStream>());
        new World(plan, checkers: [], Create).Run();

        Assert.NotEmpty(journals);
        Assert.All(journals.Select(journal => RecordedWorker.Replay(journal.ToArray())), replay =>
        {
            Assert.Null(replay.Fault);
            Assert.Empty(replay.Starts.Single().Findings);
            Assert.Equal(replay.Starts[0].Steps, replay.Starts[0].EqualStates);
        });

        INode Create(NodePlace place)
        {
            var node = place.CreateNode(topology, plan.Options);
            if (place.Role == NodeRole.Client) return node;
            var config = JournalJson.Of(place.Role switch
            {
                NodeRole.Gate => plan.Options.Gate,
                NodeRole.Manager => plan.Options.Manager,
                _ => plan.Options.Worker with { Cores = place.Cores },
            });
            journals.Add(new MemoryStream());
            return new JournaledNode(
                node, new JournalEntry.Opened("", place.Id, place.Role, place.Datacenter, topology, config),
                WriterTo(journals[^1]), new CountedTime(TimeSpan.Zero));
        }
    }

    [Fact]
    public void The_input_on_which_a_node_threw_makes_it_throw_again()
    {
        var (topology, config) = (RecordedWorker.Topology, GateConfig.Default);
        var gate = new GateNode(topology.Gates[0], topology, config);
        var opened =
            new JournalEntry.Opened("", gate.Id, NodeRole.Gate, "", topology, JournalJson.Of(config));
        var journal = Written(writer =>
        {
            var node = new JournaledNode(gate, opened, writer, TimeProvider.System);
            node.Step(RecordedWorker.Start, Instant.Zero, new Outbox<NodeEffect>());
            Assert.Throws<InvariantViolationException>(() =>
                node.Step(new NodeInput.Durable(1_000_000), new Instant(9), new Outbox<NodeEffect>()));
        });

        var finding = RecordedWorker.Replay(journal).Starts.Single().Findings.Single();
        Assert.Matches("^step 2 at .*, Durable: the node throws as recorded", finding.Text);
        Assert.Contains(nameof(GateNode), finding.StackTrace, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0, NodeVerdict.Accepted, 5, "the state is .* it was equal after step 2")]
    [InlineData(0, 1, NodeVerdict.Accepted, 3, "the effects differ .* WorkerHeartbeat")]
    [InlineData(0, 0, NodeVerdict.Stale, 3, "the verdict is Accepted, but the journal has Stale")]
    public void The_first_difference_is_named(
        ulong state, ulong effects, NodeVerdict verdict, int steps, string text)
    {
        var source = new MemoryStream(Written(writer => RecordedWorker.Run(writer, 5)));
        var frames = new JournalFrames(source.Length, buffer => source.ReadExactly(buffer.Span));
        var changed = Written(writer =>
        {
            for (var step = 0; frames.Next(out var payload) == JournalVerdict.Whole;)
            {
                var entry = JournalCodec.Decode(payload, out _)!;
                writer.Write(entry is JournalEntry.Stepped was && ++step >= 3
                    ? new JournalEntry.Stepped(verdict, was.Effects ^ effects, was.State ^ state)
                    : entry);
            }
        });

        var start = RecordedWorker.Replay(changed).Starts.Single();
        Assert.Matches($"^step 3 at .*, Tick: {text}", start.Findings.Single().Text);
        Assert.Equal(steps, start.Steps);
    }

    [Fact]
    public void Every_changed_byte_is_noticed_and_every_cut_is_replayed_up_to_it()
    {
        var journal = Written(writer => RecordedWorker.Run(writer, 5));
        for (var at = 0; at < journal.Length; at++)
        {
            var cut = RecordedWorker.Replay(journal[..at]);
            Assert.Equal(cut.Starts.Count == 0, cut.Fault is not null);
            Assert.Empty(cut.Starts.SelectMany(start => start.Findings));
            journal[at] ^= 0x10;
            Assert.Matches("is damaged|is not a journal", RecordedWorker.Replay(journal).Fault);
            journal[at] ^= 0x10;
        }
    }

    [Fact]
    public void A_state_whose_fingerprint_is_slow_is_compared_less_often()
    {
        var journal = Written(writer =>
            RecordedWorker.Run(writer, 1000, new CountedTime(TimeSpan.FromMilliseconds(100))));

        var start = RecordedWorker.Replay(journal).Starts.Single();
        Assert.Equal(1000, start.EqualSteps);
        Assert.InRange(start.EqualStates, 20, 25);
    }

    private static string NodeFile(string fields) => $$"""
        { "clusterId": "test", {{fields}}, "topology": {
          "gates": [{ "id": "gate-1", "address": "127.0.0.1:7101" }],
          "datacenters": [{ "name": "a", "managers": [{ "id": "a/manager-1", "address": "127.0.0.1:7201" }] }]
        } }
        """;

    private static JournalWriter WriterTo(Stream file) =>
        new(file, long.MaxValue, RecordedWorker.Id, NullLogger.Instance);

    private static byte[] Written(Action<JournalWriter> write)
    {
        var file = new MemoryStream();
        using var writer = WriterTo(file);
        write(writer);
        return file.ToArray();
    }
}
