using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Benchmarks;

/// <param name="CpuMicroseconds">What the servers used for each submission.</param>
internal sealed record SubmissionTurn(LoadResult Result, double CpuMicroseconds);

/// <summary>Servers and their clients, which stay connected from turn to turn.</summary>
internal sealed class SubmissionRival(string name, IServers servers) : IDisposable
{
    private const int NativeNodes = 4;

    // A member takes any number of streams on a connection, .NET's client opens another one at a hundred.
    private const int GrpcHandlers = 4;

    // What servers do after their last answer must not take time from the next rival.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    private readonly List<ISubmitter> _clients = [];
    private readonly List<HttpClient> _handlers = [];
    private readonly List<NativeClient> _nodes = [];
    private long _begun;
    private long _taken;

    public string Name => name;

    /// <param name="isHttp">Otherwise the clients speak gRPC or the gates' own protocol.</param>
    public void Connect(int clients, bool isHttp) => _clients.AddRange((servers, isHttp) switch
    {
        (EtcdCluster etcd, true) => Spread(etcd.Clients, clients).Select(one => new EtcdHttpSubmitter(one)),
        (EtcdCluster etcd, false) => OverGrpc(etcd, clients),
        (_, true) => Spread(((GateCluster)servers).Http, clients).Select(one => new HttpSubmitter(one)),
        (_, false) => OverNative((GateCluster)servers, clients),
    });

    /// <summary>Submits until the time is over, or until it has begun so many.</summary>
    public SubmissionTurn Turn(TimeSpan time, int submissions)
    {
        var (load, before) = (new SubmissionLoad(_clients, _begun), servers.CpuTime);
        var result = load.Run(time, _begun + submissions);
        (_begun, _taken) = (load.Begun, _taken + result.Taken);
        Thread.Sleep(Pause);
        return new SubmissionTurn(result, (servers.CpuTime - before).TotalMicroseconds / result.Taken);
    }

    /// <exception cref="InvalidOperationException">The servers stored less than they answered.</exception>
    public void CheckStored()
    {
        var stored = servers.CountStoredAsync().GetAwaiter().GetResult();
        if (stored < _taken) throw new InvalidOperationException($"{name} took {_taken} and stored {stored}");
    }

    public void Dispose()
    {
        foreach (var client in _clients) client.Dispose();
        foreach (var handler in _handlers) handler.Dispose();
        foreach (var node in _nodes) node.DisposeAsync().AsTask().GetAwaiter().GetResult();
        servers.Dispose();
    }

    private static IEnumerable<T> Spread<T>(IReadOnlyList<T> shared, int clients) =>
        Enumerable.Range(0, clients).Select(client => shared[client % shared.Count]);

    private IEnumerable<ISubmitter> OverGrpc(EtcdCluster etcd, int clients)
    {
        _handlers.AddRange(Enumerable.Range(0, GrpcHandlers).Select(_ =>
            new HttpClient(new SocketsHttpHandler { EnableMultipleHttp2Connections = true })));
        return Spread(_handlers, clients)
            .Zip(Spread(etcd.Clients, clients), (handler, member) => new EtcdGrpcSubmitter(handler, member));
    }

    private IEnumerable<ISubmitter> OverNative(GateCluster gates, int clients)
    {
        _nodes.AddRange(Enumerable.Range(0, Math.Min(NativeNodes, clients)).Select(_ =>
            NativeClient.Start(gates.Topology, gates.Addresses, gates.Services)));
        return Spread(_nodes, clients).Select(node => new NativeSubmitter(node));
    }
}
