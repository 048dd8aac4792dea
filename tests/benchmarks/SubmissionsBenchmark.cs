using System.Globalization;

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
    private const string Options =
        "[--dir DIR] [--rounds N] [--clients N,...] [--only http|native] [--against FILE]";

    private const int RoundsDefault = 20;

    // With those of the warm-up, they stay below the number of live jobs that a gate takes.
    private const int JobsOfTurnsMax = 70_000;
    private const int WarmUpJobsMax = 25_000;
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    private int _directories;

    public string Name => "submissions";

    public string Summary => $"acknowledged submissions against etcd's creations of keys {Options}";

    public int Run(string[] options)
    {
        var (dir, rounds, only, other) = (Path.GetTempPath(), RoundsDefault, "", (string?)null);
        int[] clients = [1, 64, 1000];
        if (options.Length % 2 != 0) return Refuse();
        for (var i = 0; i < options.Length; i += 2)
        {
            var value = options[i + 1];
            if (options[i] == "--dir") dir = value;
            else if (options[i] == "--only" && value is "http" or "native") only = value;
            else if (options[i] == "--against" && File.Exists(value)) other = Path.GetFullPath(value);
            else if (options[i] == "--rounds" && TryCount(value, out rounds)) continue;
            else if (options[i] == "--clients" && TryCounts(value, out clients)) continue;
            else return Refuse();
        }

        if (rounds > Turns.RoundsMax) return Refuse();
        using var owned = new OwnedDirectory(Directory.CreateDirectory(
            Path.Combine(dir, $"hyperscale-submissions-{Environment.ProcessId}")).FullName);
        if (EtcdCluster.Program is null)
            Console.WriteLine("etcd is not installed (Debian: apt-get install etcd-server); it is left out");
        MarkdownTable.Begin(
            "Clients", "Over", "Server", "Taken/s", "p50, ms", "p99, ms", "CPU for each, µs",
            "Ratio of taken/s (95%)", "Gates are", "Ratio of CPU (95%)");
        try
        {
            foreach (var count in clients)
            {
                if (only != "http") Race(owned, count, isHttp: false, rounds, other);
                if (only != "native") Race(owned, count, isHttp: true, rounds, other);
            }

            Console.WriteLine("\nA ratio above 1 means that the gates beat the server of its row.");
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
            $"usage: submissions {Options}; at most {Turns.RoundsMax} rounds and 5000 clients");
        return 2;
    }

    private static double PerSecond(SubmissionTurn turn) => turn.Result.PerSecond;

    private static double Cpu(SubmissionTurn turn) => turn.CpuMicroseconds;

    private static void Show(
        int clients, bool isHttp, string server, List<SubmissionTurn> turns, List<SubmissionTurn> ours)
    {
        var speed = turns == ours ? (Ratio?)null : Ratio.Of(ours, turns, PerSecond);
        MarkdownTable.Row(
            $"{clients:N0}", $"{(isHttp ? "HTTP" : server == "etcd" ? "gRPC" : "own protocol")}", $"{server}",
            $"{Turns.Median(turns, PerSecond):N0}", $"{Turns.Median(turns, turn => turn.Result.P50Ms):F1}",
            $"{Turns.Median(turns, turn => turn.Result.P99Ms):F1}", $"{Turns.Median(turns, Cpu):N0}",
            $"{speed}", $"{speed?.Verdict}", $"{(speed is null ? null : Ratio.Of(turns, ours, Cpu))}");
        if (turns.Find(turn => turn.Result.Refused > 0) is { Result.Refusal: var refusal })
            Console.WriteLine($"  {turns.Sum(turn => turn.Result.Refused)} not taken: {refusal}");
    }

    // Each race has new clusters, which all run until its end.
    private void Race(OwnedDirectory owned, int clients, bool isHttp, int rounds, string? other)
    {
        List<OwnedDirectory.Owned<SubmissionRival>> started = [];
        try
        {
            Start("gates", directory => GateCluster.Start(directory));
            if (EtcdCluster.Program is not null) Start("etcd", EtcdCluster.Start);
            if (other is not null) Start("other build", directory => GateCluster.StartOf(other, directory));
            var rivals = started.ConvertAll(rival => rival.Value);
            foreach (var rival in rivals) rival.Turn(WarmUp, WarmUpJobsMax);
            var turns = Turns.Take(rounds, rivals.ConvertAll<Func<SubmissionTurn>>(
                rival => () => rival.Turn(Turn, JobsOfTurnsMax / rounds)));
            foreach (var rival in rivals) rival.CheckStored();
            foreach (var (rival, own) in rivals.Zip(turns)) Show(clients, isHttp, rival.Name, own, turns[0]);
        }
        finally
        {
            foreach (var rival in started) rival.Dispose();
        }

        void Start(string name, Func<string, IServers> start)
        {
            started.Add(owned.Own(new SubmissionRival(name, start(owned.Next(_directories++)))));
            started[^1].Value.Connect(clients, isHttp);
        }
    }
}
