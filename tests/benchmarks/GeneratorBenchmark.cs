using System.Globalization;
using System.Text;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Benchmarks;

/// <summary>How much load a worker's generator makes, beside wrk and hey on the same machine and
/// target.</summary>
/// <remarks>Target and generator share the machine's cores, for all alike. They take turns, and the best of
/// the rounds counts, as whatever else runs only takes away.</remarks>
internal sealed class GeneratorBenchmark : IBenchmark
{
    private const int Connections = 32;
    private const int Rounds = 3;
    private const int Seconds = 4;
    private const int PacedRate = 20_000;
    private const int ManyConnections = 10_000;
    private const double ShareOfWrkMin = 0.85;
    private const double CpuOfWrkMax = 1.3;
    private const double ShareOfStepsMin = 0.8;
    private const double LatencyDifferenceMax = 0.05;

    // With 32 connections, about 20,000 requests a second.
    private const long AnswerNanoseconds = 1_500_000;
    private const long MemoryMax = 500L * 1024 * 1024;
    private static readonly Duration Length = Duration.FromSeconds(Seconds);

    // More connections at once than a listener can queue are refused for seconds.
    private static readonly Duration Ramp = Duration.FromSeconds(2);

    // What a step costs: values, headers and an answer that is kept.
    private const string Steps = """
        { "variables": { "item": { "random": [1, 1000] } },
          "steps": [{ "url": "URL?item=${item}", "check": { "ok": { "status": 200 } } },
                    { "url": "URL?vu=${vu}" }] }
        """;

    public string Name => "generator";

    public string Summary =>
        "requests/s, CPU and latencies of the load generator, beside wrk and hey; --strict, --paced";

    public int Run(string[] options)
    {
        var goals = new Goals(options);
        using var target = new FastTarget();
        if (!options.Contains("--paced")) Race(target.Url, goals);
        Console.WriteLine(LoadFigures.Header);
        Pace(target.Url, PacedRate, goals);
        if (OtherGenerators.Has("wrk")) CompareLatencies(goals);
        return goals.ExitCode;
    }

    // As many requests as can be.
    private static void Race(string url, Goals goals)
    {
        Console.WriteLine($"{Connections} connections on loopback, the best of {Rounds} times {Length}:");
        Console.WriteLine(LoadFigures.Header);
        var (own, steps, wrk) = (default(LoadFigures), default(LoadFigures), default(LoadFigures));
        for (var round = 0; round < Rounds; round++)
        {
            own = Best(own, () => Generate(url, Users(Connections)));
            steps = Best(steps, () => Generate(url, Users(Connections), Steps));
            if (OtherGenerators.Has("wrk"))
                wrk = Best(wrk, () => OtherGenerators.Wrk(url, Connections, Seconds));
        }

        own.Print("generator");
        steps.Print("with steps");
        goals.Speed(
            $"steps leave at least {ShareOfStepsMin:P0} ({Percent(steps, own)})",
            steps.PerSecond >= ShareOfStepsMin * own.PerSecond);
        if (wrk.Requests > 0) Compare(url, own, wrk, goals);
        else Console.WriteLine("wrk is not installed, so there is nothing to compare with");
        if (OtherGenerators.Has("hey"))
            LoadFigures.Measure(() => OtherGenerators.Hey(url, Connections, Seconds)).Print("hey");
        Hold(url, goals);
    }

    // A target that takes its time makes the same load of both: so both should tell the same.
    private static void CompareLatencies(Goals goals)
    {
        using var target = new FastTarget(AnswerNanoseconds);
        var wrk = LoadFigures.Measure(() => OtherGenerators.Wrk(target.Url, Connections, Seconds));
        var own = LoadFigures.Measure(() => Generate(target.Url, Users(Connections)));
        own.Print("slow target");
        wrk.Print("wrk");
        goals.Speed(
            $"p50 and p99 differ from wrk's by at most {LatencyDifferenceMax:P0}",
            IsNear(own.P50Ms, wrk.P50Ms) && IsNear(own.P99Ms, wrk.P99Ms));
    }

    private static bool IsNear(double ms, double expected) =>
        Math.Abs(ms - expected) <= LatencyDifferenceMax * expected;

    private static void Compare(string url, LoadFigures own, LoadFigures wrk, Goals goals)
    {
        wrk.Print("wrk");
        goals.Speed(
            $"at least {ShareOfWrkMin:P0} of wrk's requests/s ({Percent(own, wrk)})",
            own.PerSecond >= ShareOfWrkMin * wrk.PerSecond);
        goals.Speed(
            $"at most {CpuOfWrkMax} times wrk's CPU for a request "
            + $"({Number(own.CpuMicroseconds / wrk.CpuMicroseconds)})",
            own.CpuMicroseconds <= CpuOfWrkMax * wrk.CpuMicroseconds);
        Pace(url, (int)(ShareOfWrkMin * wrk.PerSecond), goals);
    }

    // The open model: every request leaves on time.
    private static void Pace(string url, int rate, Goals goals)
    {
        var load = default(RunStats);
        var paced = LoadFigures.Measure(() => Generate(url, Rate(rate), onEnd: stats => load = stats));
        paced.Print($"rate {rate}");
        var late = (double)load!.Lag.CountAbove(Duration.FromMilliseconds(1)) / load.Lag.Count;
        goals.Speed($"all of {rate} requests/s are sent", paced.Requests == (long)rate * Seconds);
        goals.Speed($"at most 0.1% are late by over 1 ms ({late:P2})", late <= 0.001);
    }

    private static void Hold(string url, Goals goals)
    {
        var memory = 0L;
        var users = Users(ManyConnections) with { Ramp = Ramp };
        var many = LoadFigures.Measure(() =>
            Generate(url, users, onMemory: bytes => memory = Math.Max(memory, bytes)));
        many.Print($"{ManyConnections} users");
        goals.Bound(
            $"{ManyConnections} connections take at most {MemoryMax >> 20} MiB ({memory >> 20} MiB)",
            memory <= MemoryMax);
    }

    private static LoadFigures Best(LoadFigures best, Func<LoadFigures> run) =>
        LoadFigures.Better(best, LoadFigures.Measure(run));

    private static string Percent(LoadFigures a, LoadFigures b) => $"{a.PerSecond / b.PerSecond:P0}";

    private static string Number(double number) => number.ToString("F2", CultureInfo.InvariantCulture);

    private static WorkflowSpec Users(int vus) => Workflow(vus, null);

    private static WorkflowSpec Rate(int rate) => Workflow(null, RequestRate.PerSecond(rate));

    private static WorkflowSpec Workflow(int? vus, RequestRate? rate) =>
        new("load", WorkflowKind.Http, 1, Length, Length, vus, rate, [], null, null, null);

    private static LoadFigures Generate(
        string url, WorkflowSpec workflow, string? steps = null, Action<RunStats>? onEnd = null,
        Action<long>? onMemory = null)
    {
        var exited = new TaskCompletionSource<NodeInput.WorkloadExited>();
        var runner = ProcessWorkloadRunner.Factory(told =>
        {
            if (told is NodeInput.WorkloadExited end) exited.SetResult(end);
        });
        runner.Start(new AttemptKey(new SlotKey(new JobId(1, 1), 0, 1), 0, 1), workflow with
        {
            Http = new HttpSpec("GET", url, [], null, [], Duration.FromSeconds(5)),
            Scenario = steps is null ? null : ScenarioText.Read(
                Encoding.UTF8.GetBytes(steps.Replace("URL", url, StringComparison.Ordinal)), out _),
        });
        while (!exited.Task.Wait(TimeSpan.FromMilliseconds(200)))
            foreach (var reading in runner.Sample(() => new Instant(0)))
                onMemory?.Invoke(
                    reading.Reading.Group?.MemoryBytes
                    ?? reading.Reading.Processes.Sum(process => process.MemoryBytes));
        var stats = exited.Task.Result.Stats;
        runner.DisposeAsync().AsTask().Wait();
        if (stats.Errors > 0 || exited.Task.Result.Fault is not null)
            throw new InvalidOperationException($"{stats.Errors} errors {exited.Task.Result.Fault}");
        onEnd?.Invoke(stats);
        return new LoadFigures(
            stats.Requests, Seconds, Ms(stats.Latency, 500_000), Ms(stats.Latency, 990_000),
            Ms(stats.Latency, 1_000_000));
    }

    private static double Ms(LatencyHistogram latency, int perMillion) =>
        latency.Quantile(perMillion).Nanoseconds / 1e6;
}
