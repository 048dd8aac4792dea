using System.Buffers.Binary;
using System.Net;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Io.Transport;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Node.Cluster;

/// <summary>Nodes of any topology in this process, on the same data directories from start to start. Each
/// start has new addresses.</summary>
internal sealed class TopologyBench : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;
    private readonly MetricsRegistry _metrics = new();
    private readonly List<RunningNode> _running = [];
    private RunningNode? _gate;

    public LogLines Log { get; } = new();

    private string Data => Path.Combine(_folder, "data");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Runs <c>init</c> for nodes without a directory, and starts all nodes and a worker.</summary>
    /// <returns>Why nodes did not start.</returns>
    public IReadOnlyList<string> Start(Topology topology)
    {
        var listeners = topology.Members.ToDictionary(
            member => member.Node, _ => PeerListener.BindLasting(IPAddress.Loopback));
        var addresses = listeners.ToDictionary(one => one.Key, one => PeerAddress.Of(one.Value.Address));
        var services = new NodeServices(_metrics, TimeProvider.System, Log)
        {
            Log = WalOptions.Default with { SegmentBytes = 256 * 1024 },
            TemporaryDirectory = _folder,
        };
        var refusals = new List<string>();
        var worker = new ClusterMember(NodeId.Of("worker"), NodeRole.Worker, topology.Datacenters[0].Name);
        foreach (var member in topology.Members.Append(worker))
        {
            var settings = SettingsOf(member, topology) with { Addresses = addresses };
            if (member != worker && !Directory.Exists(settings.DataDirectory)) NodeDisk.Init([settings]);
            try
            {
                _running.Add(RunningNode.Start(settings, services, listeners.GetValueOrDefault(member.Node)));
            }
            catch (DataDirectoryException e)
            {
                // 'config check' must have said the same.
                Assert.EndsWith(NodeDisk.LayoutRefusal(settings)!, e.Message, StringComparison.Ordinal);
                refusals.Add(e.Message);
            }
        }

        _gate = _running[0];
        return refusals;
    }

    /// <summary>Runs jobs to their end.</summary>
    public Task<JobId[]> RunJobsAsync(int count) => Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
    {
        ClientResponse? answer = null;
        var submit = new ClientRequest.SubmitJob(TestCluster.Job(1, Attempts.Exec("true")));
        await WaitFor.TrueAsync(async () =>
            (answer = await _gate!.AskAsync(submit, Cancellation)) is ClientResponse.Accepted);
        var job = ((ClientResponse.Accepted)answer!).Job;
        await WaitFor.TrueAsync(async () => await HasEndedAsync(job));
        return job;
    }));

    /// <summary>False also for a job that the cluster does not know.</summary>
    public async Task<bool> HasEndedAsync(JobId job)
    {
        ClientResponse? answer = null;
        await WaitFor.TrueAsync(async () =>
            (answer = await _gate!.AskAsync(new ClientRequest.GetJob(job), Cancellation))
            is ClientResponse.Status or ClientResponse.NotFound);
        return answer is ClientResponse.Status { Job.IsTerminal: true };
    }

    /// <summary>Makes the directories look as releases without a record of the layout left them.</summary>
    public void ForgetLayouts()
    {
        foreach (var directory in Directory.GetDirectories(Data))
        {
            File.Delete(Path.Combine(directory, WalFiles.Layout));
            var path = Path.Combine(directory, WalFiles.Identity);
            var bytes = File.ReadAllBytes(path);
            bytes[6] &= 1;
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan()[^4..], Crc32C.Of(bytes.AsSpan()[..^4]));
            File.WriteAllBytes(path, bytes);
        }
    }

    /// <summary>Does what a node advises that refuses other gates.</summary>
    public void BackUpAndRestore(Topology earlier, Topology next)
    {
        var copies = GatesOf(earlier).ConvertAll(gate =>
        {
            var copy = Path.Combine(_folder, "copies", gate.Id.Name);
            Assert.Empty(NodeBackup.Copy(gate, copy).Missing);
            return copy;
        });
        Directory.Move(Data, Path.Combine(_folder, "away"));
        Assert.Empty(NodeBackup.Restore(GatesOf(next), copies).Missing);
    }

    public void MoveAway(IEnumerable<NodeId> nodes)
    {
        foreach (var node in nodes) Directory.Delete(Path.Combine(Data, node.Name), recursive: true);
    }

    public async Task StopAsync()
    {
        await Task.WhenAll(_running.Select(node => node.CrashAsync()));
        _running.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _metrics.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private List<NodeSettings> GatesOf(Topology topology) =>
        [.. topology.Members.Take(topology.Gates.Count).Select(gate => SettingsOf(gate, topology))];

    private NodeSettings SettingsOf(ClusterMember member, Topology topology) => new(
        member.Node, member.Role, member.Datacenter, null, null,
        member.Role == NodeRole.Worker ? "" : Path.Combine(Data, member.Node.Name),
        member.Role == NodeRole.Worker ? 16 : 0, topology, new Dictionary<NodeId, PeerAddress>(),
        ReadSettings.Default);
}
