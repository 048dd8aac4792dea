namespace Hyperscale.Det.Benchmarks.Features;

/// <summary>What each feature of job files costs beside k6, on small and large bodies.</summary>
internal sealed class FeaturesBenchmark : IBenchmark
{
    private const double RatioMax = 0.5;

    public string Name => "features";

    public string Summary => "the CPU of each feature of job files beside k6, the worst first; --seed N, "
        + "--only TEXT,..., --kilobytes N,..., --seconds N, --program FILE, --against FILE, --strict";

    public int Run(string[] options)
    {
        var given = new BenchmarkOptions(options);
        var (program, other) = (given.FileOf("--program") ?? GateCluster.Program, given.FileOf("--against"));
        if (Launcher.FaultOf([program, other ?? program, "nginx", "k6"]) is { } fault)
            return BenchmarkOptions.Refuse(fault);

        var seed = given.NumberOf("--seed") ?? Random.Shared.Next();
        var seconds = given.NumberOf("--seconds") ?? 2;
        var parts = given.ValueOf("--only")?.Split(',') ?? [""];
        var features = Feature.All.Where(feature => parts.Any(feature.Name.Contains)).ToList();
        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-load-").FullName);
        using var nginx = owned.Own(new Nginx(owned.Next(0), Launcher.Unpinned));
        nginx.Value.AwaitReady();
        var port = FreePorts.Take(1)[0];
        using var echo = owned.Own(ChildProcess.Start(program, ["target", "--port", $"{port}"], $":{port}"));
        echo.Value.AwaitReady(TimeSpan.FromSeconds(30));

        var rows = new List<Row>();
        foreach (var kilobytes in (given.ValueOf("--kilobytes") ?? "1,100,1000").Split(',').Select(int.Parse))
        {
            var (path, root) = ($"{Nginx.Drawn}/{kilobytes}/", nginx.Value.Plain);
            var folder = Path.Combine(owned.Next(0), path);
            new DrawnBodies(seed, kilobytes * 1000).WriteTo(folder);
            var race = new FeatureRace(folder, root + path, root, $"ws://127.0.0.1:{port}/", seconds);
            rows.AddRange(features.Select(feature => new Row(
                feature.Name, kilobytes, race.RunOurs(program, feature), race.RunK6(feature),
                other is null ? null : race.RunOurs(other, feature))));
            features.RemoveAll(feature => !feature.HasSize);
        }

        Show(rows, seed);
        var goals = new Goals(options);
        goals.Speed("at most half of k6's CPU", rows.TrueForAll(row => row.Ratio <= RatioMax));
        goals.Speed("no more memory than k6", rows.TrueForAll(row => row.Ours.Mebibytes <= row.K6.Mebibytes));
        return goals.ExitCode;
    }

    private static void Show(List<Row> rows, int seed)
    {
        MarkdownTable.Begin("Feature", "kB", "Ratio", "µs of CPU", "MiB", "µs of the other build");
        foreach (var row in rows.OrderByDescending(row => row.Ratio))
        {
            MarkdownTable.Row(
                $"{row.Feature}", $"{row.Kilobytes:N0}", $"{row.Ratio:F2}",
                $"{row.Ours.Microseconds:N0} / {row.K6.Microseconds:N0}",
                $"{row.Ours.Mebibytes:N0} / {row.K6.Mebibytes:N0}", $"{row.Other?.Microseconds:N0}");
        }

        Console.WriteLine($"\nEach pair is ours / k6's, for one iteration. The seed is {seed}.");
    }

    private sealed record Row(
        string Feature, int Kilobytes, IterationCost Ours, IterationCost K6, IterationCost? Other)
    {
        public double Ratio => Ours.Microseconds / K6.Microseconds;
    }
}
