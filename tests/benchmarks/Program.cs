using Hyperscale.Det.Benchmarks;
using Hyperscale.Det.Benchmarks.Features;

IBenchmark[] benchmarks =
[
    new WalBenchmark(), new SubmissionsBenchmark(), new FailoverBenchmark(),
    new GeneratorBenchmark(), new SnapshotBenchmark(), new OverloadBenchmark(), new GrowthBenchmark(),
    new IdleBenchmark(), new ArchiveBenchmark(), new LargeJobsBenchmark(), new SimulatorBenchmark(),
    new FeaturesBenchmark(), new CommandsBenchmark(),
];
var chosen = args.Length == 0 ? null : Array.Find(benchmarks, benchmark => benchmark.Name == args[0]);
if (chosen is not null) return chosen.Run(args[1..]);

Console.Error.WriteLine("usage: dotnet run -c Release --project tests/benchmarks -- NAME [OPTIONS]");
foreach (var benchmark in benchmarks) Console.Error.WriteLine($"  {benchmark.Name,-12} {benchmark.Summary}");
return 2;
