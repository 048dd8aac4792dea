using System.Globalization;
using Hyperscale.Det.Shell.Hosting;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Submissions a second, from the client's call to its answer, through three gates on loopback with
/// their logs on disk, against creations of a key a second in three members of etcd on the same disk, in
/// turns.</summary>
/// <remarks>A submission with a key is acknowledged once a datacenter has taken its job: that takes two
/// entries of the key's ledger group one after another (the job with its key and its slot's assignment, the
/// slot's start), each on the disks of two gates. etcd's transaction takes one. The datacenter here answers
/// at once and keeps nothing. Clients, gates and members share this machine's cores.</remarks>
internal sealed class SubmissionsBenchmark : IBenchmark
{
    // Below the number of live jobs that a gate takes.
    private const int JobsMax = 95_000;
    private const int NativeNodes = 4;

    // A member takes any number of streams on a connection, .NET's client opens another one at a hundred.
    private const int GrpcHandlers = 4;

    // So long that a gate has compiled what it runs: on a busy machine that takes its time. No longer than
    // leaves jobs to be submitted.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);
    private const int WarmUpJobsMax = 45_000;

    public string Name => "submissions";

    public string Summary =>
        "acknowledged submissions against etcd's creations of keys [--dir DIR] [--seconds N]"
        + " [--clients N,...] [--only http|native|etcd-http|etcd-grpc]";

    public int Run(string[] options)
    {
        var (dir, seconds, only) = (Path.GetTempPath(), 8, "");
        int[] clients = [1, 64, 1000];
        for (var i = 0; i + 1 < options.Length; i += 2)
        {
            var value = options[i + 1];
            if (options[i] == "--dir") dir = value;
            else if (options[i] == "--only") only = value;
            else if (options[i] == "--seconds" && TryCount(value, out seconds)) continue;
            else if (options[i] == "--clients" && TryCounts(value, out clients)) continue;
            else return Refuse();
        }

        if (options.Length % 2 != 0) return Refuse();
        var path = Directory.CreateDirectory(
            Path.Combine(dir, $"hyperscale-submissions-{Environment.ProcessId}")).FullName;
        using var owned = new OwnedDirectory(path);
        var run = new Runs(owned, TimeSpan.FromSeconds(seconds), only);
        Console.WriteLine(
            $"{path}: {seconds} s each, after {WarmUp.TotalSeconds} s or {WarmUpJobsMax} jobs to warm up");
        if (EtcdCluster.Program is null)
        {
            Console.WriteLine(
                "etcd is not installed (Debian: apt-get install etcd-server): only the gates are measured");
        }

        Console.WriteLine(
            $"{"",-11}{"clients",8}{"taken/s",10}{"p50 ms",9}{"p99 ms",9}{"max ms",9}"
            + $"{"cpu us each",12}{"load",6}");
        try
        {
            foreach (var count in clients) run.Measure(count);
            return 0;
        }
        // Thrown on, it would end this process before the others.
        catch (Exception e) when (e is InvalidOperationException or IOException or AggregateException)
        {
            Console.Error.WriteLine(e.GetBaseException().Message);
            return 1;
        }
    }

    private static bool TryCount(string text, out int count) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count)
        && count is > 0 and <= 5000;

    private static bool TryCounts(string text, out int[] counts)
    {
        var parsed = text.Split(',').Select(part => TryCount(part, out var count) ? count : 0).ToArray();
        counts = parsed;
        return !parsed.Contains(0);
    }

    private static int Refuse()
    {
        Console.Error.WriteLine(
            "usage: submissions [--dir DIR] [--seconds N] [--clients N,N,...] "
            + "[--only http|native|etcd-http|etcd-grpc]; each N is 1 to 5000");
        return 2;
    }

    /// <summary>All measurements of one run, each on a cluster of its own.</summary>
    private sealed class Runs(OwnedDirectory owned, TimeSpan time, string only)
    {
        private int _next;

        public void Measure(int clients)
        {
            var hasEtcd = EtcdCluster.Program is not null;
            var etcdHttp = hasEtcd ? Measure("etcd-http", clients, EtcdCluster.Start, EtcdOverHttp) : null;
            var http = Measure("http", clients, directory => GateCluster.Start(directory), OverHttp);
            var etcdGrpc = hasEtcd ? Measure("etcd-grpc", clients, EtcdCluster.Start, EtcdOverGrpc) : null;
            var native = Measure("native", clients, directory => GateCluster.Start(directory), OverNative);
            if (etcdHttp is not null && http is not null) Compare("http", clients, http, etcdHttp);
            if (etcdGrpc is not null && native is not null) Compare("native", clients, native, etcdGrpc);
        }

        private Measured? Measure<TServers>(
            string name, int clients, Func<string, TServers> start, Func<TServers, int, Measured> load)
            where TServers : IServers
        {
            if (only != "" && only != name) return null;
            using var servers = owned.Own(start(owned.Next(_next++)));
            var measured = load(servers.Value, clients);
            var (result, cpu) = measured;
            Console.WriteLine(
                $"{name,-11}{clients,8}{result.PerSecond,10:F0}{result.P50Ms,9:F2}{result.P99Ms,9:F2}"
                + $"{result.MaxMs,9:F0}{cpu.TotalMicroseconds,12:F0}{LoadAverage(),6}");
            if (result.Refused > 0) Console.WriteLine($"  {result.Refused} not taken: {result.Refusal}");
            return measured;
        }

        private Measured EtcdOverHttp(EtcdCluster etcd, int clients) =>
            Load(etcd, [.. Spread(etcd.Clients, clients).Select(member => new EtcdHttpSubmitter(member))]);

        private Measured OverHttp(GateCluster gates, int clients) =>
            Load(gates, [.. Spread(gates.Http, clients).Select(gate => new HttpSubmitter(gate))]);

        private Measured EtcdOverGrpc(EtcdCluster etcd, int clients)
        {
            var https = Enumerable.Range(0, GrpcHandlers).Select(_ => new HttpClient(
                new SocketsHttpHandler { EnableMultipleHttp2Connections = true })).ToList();
            try
            {
                var both = Spread(https, clients).Zip(Spread(etcd.Clients, clients));
                return Load(etcd, [.. both.Select(one => new EtcdGrpcSubmitter(one.First, one.Second))]);
            }
            finally
            {
                foreach (var http in https) http.Dispose();
            }
        }

        private Measured OverNative(GateCluster gates, int clients)
        {
            var nodes = Enumerable.Range(0, Math.Min(NativeNodes, clients)).Select(_ =>
                NativeClient.Start(gates.Topology, gates.Addresses, gates.Services)).ToList();
            try
            {
                return Load(gates, [.. Spread(nodes, clients).Select(node => new NativeSubmitter(node))]);
            }
            finally
            {
                foreach (var node in nodes) node.DisposeAsync().AsTask().GetAwaiter().GetResult();
            }
        }

        /// <exception cref="InvalidOperationException">The servers stored less than they answered.
        /// </exception>
        private Measured Load(IServers servers, ISubmitter[] clients)
        {
            try
            {
                var load = new SubmissionLoad(clients);
                var warm = load.Run(WarmUp, WarmUpJobsMax);
                var before = servers.CpuTime;
                var result = load.Run(time, JobsMax);
                var cpu = servers.CpuTime - before;
                var taken = warm.Taken + result.Taken;
                var stored = servers.CountStoredAsync().GetAwaiter().GetResult();
                return stored >= taken
                    ? new Measured(result, cpu / Math.Max(1, result.Taken))
                    : throw new InvalidOperationException($"the servers took {taken} and stored {stored}");
            }
            finally
            {
                foreach (var client in clients) client.Dispose();
            }
        }

        private static IEnumerable<T> Spread<T>(IReadOnlyList<T> shared, int clients) =>
            Enumerable.Range(0, clients).Select(client => shared[client % shared.Count]);

        private static void Compare(string name, int clients, Measured ours, Measured etcd) =>
            Console.WriteLine(
                $"  {name} at {clients}, in times etcd's: "
                + $"throughput {ours.Result.PerSecond / etcd.Result.PerSecond:F2}, "
                + $"p50 {ours.Result.P50Ms / etcd.Result.P50Ms:F2}, "
                + $"p99 {ours.Result.P99Ms / etcd.Result.P99Ms:F2}, cpu {ours.Cpu / etcd.Cpu:F2}");

        private static string LoadAverage() => File.ReadAllText("/proc/loadavg").Split(' ')[0];
    }

    /// <param name="Cpu">What the servers used for each submission.</param>
    private sealed record Measured(LoadResult Result, TimeSpan Cpu);
}
