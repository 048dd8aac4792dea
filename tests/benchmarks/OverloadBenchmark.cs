using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Finds how many submissions three gates take by HTTP, and then offers twice as many.</summary>
/// <remarks>Submissions are due at a fixed rate, whatever the gates answer. Their times count from when they
/// were due.</remarks>
internal sealed class OverloadBenchmark : IBenchmark
{
    private const int Clients = 1000;

    // Below what three gates allow.
    private const int Connections = 6000;
    private const int WarmUpJobs = 15_000;
    private const int FittingJobs = 20_000;
    private const int OfferedJobs = 60_000;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public string Name => "overload";

    public string Summary => "what three gates answer at twice the submissions that fit [--strict]";

    public int Run(string[] options)
    {
        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-").FullName);
        using var gates = owned.Own(GateCluster.Start(owned.Next(0)));
        var http = gates.Value.Http;
        var clients = Enumerable.Range(0, Connections).Select(i => new HttpSubmitter(http[i % http.Count]))
            .ToList();
        try
        {
            // The warm-up opens every connection.
            var load = new SubmissionLoad(clients);
            load.Run(Patience, WarmUpJobs);
            var fitting = new SubmissionLoad(clients[..Clients], load.Begun);
            var fits = fitting.Run(Patience, load.Begun + FittingJobs).PerSecond;
            Console.WriteLine($"{Clients} clients: {fits:F0} taken/s; offering {2 * fits:F0}/s");
            return Judge(Offer(clients, 2 * fits, fitting.Begun), fits, new Goals(options));
        }
        finally
        {
            foreach (var client in clients) client.Dispose();
        }
    }

    private static Answer[] Offer(List<HttpSubmitter> clients, double perSecond, long begun)
    {
        var idle = new ConcurrentQueue<HttpSubmitter>(clients);
        var answers = new List<Task<Answer>>();
        var clock = Stopwatch.StartNew();
        while (answers.Count < OfferedJobs)
        {
            var due = TimeSpan.FromSeconds(answers.Count / perSecond);
            if (due > clock.Elapsed || !idle.TryDequeue(out var client)) Thread.Sleep(1);
            else answers.Add(SubmitAsync(client, ++begun, due));
        }

        return Task.WhenAll(answers).GetAwaiter().GetResult();

        async Task<Answer> SubmitAsync(HttpSubmitter client, long number, TimeSpan due)
        {
            var refusal = await client.SubmitAsync(number);
            var answer = new Answer(refusal, client.WasToldToRetry, due, clock.Elapsed);
            idle.Enqueue(client);
            return answer;
        }
    }

    private static int Judge(Answer[] answers, double fits, Goals goals)
    {
        var seconds = answers.Max(answer => answer.At).TotalSeconds;
        Console.WriteLine($"{"a second",9}{"p50 ms",9}{"p99 ms",9}  answer");
        foreach (var alike in answers.GroupBy(answer => answer.Refusal ?? "202"))
        {
            var times = alike.Select(answer => (answer.At - answer.Due).TotalMilliseconds).Order().ToList();
            Console.WriteLine(
                $"{times.Count / seconds,9:F0}{times[times.Count / 2],9:F0}"
                + $"{times[times.Count * 99 / 100],9:F0}  {alike.Key}");
        }

        var kept = answers.Count(answer => answer.Refusal is null) / seconds / fits;
        goals.Speed($"at least 0.8 of the throughput stays (it is {kept:F2})", kept >= 0.8);
        goals.Bound(
            "every refusal has Retry-After",
            answers.All(answer => answer.Refusal is null || answer.MayRetry));
        return goals.ExitCode;
    }

    private sealed record Answer(string? Refusal, bool MayRetry, TimeSpan Due, TimeSpan At);
}
