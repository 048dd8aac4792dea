namespace Hyperscale.Det.Benchmarks;

/// <summary>How fast and how exact a worker's load generator is, beside other generators.</summary>
internal sealed class GeneratorBenchmark : IBenchmark
{
    private static readonly string[] Scripts = [ProgramRace.Script, ProgramRace.Page];

    private static readonly string[] Names =
    [
        .. GeneratorRace.Cases.Select(one => one.Name), .. Scripts, GeneratorRace.Alone, GeneratorMemory.Case,
    ];

    public string Name => "generator";

    public string Summary =>
        "the load generator beside wrk, h2load and k6; --exact, --portable, --program FILE, --against FILE, "
        + "--pinned, --case NAME,..., --seconds N, --rounds N, --strict";

    public int Run(string[] options)
    {
        var given = new BenchmarkOptions(options);
        var chosen = given.ValueOf("--case")?.Split(',');
        var (isExact, isPortable) = (options.Contains("--exact"), options.Contains("--portable"));
        var (seconds, rounds) = (given.NumberOf("--seconds"), given.NumberOf("--rounds"));
        var program = given.FileOf("--program") ?? GateCluster.Program;
        var other = given.FileOf("--against");
        if (FaultOf(options, chosen, seconds, rounds) is { } wrong) return BenchmarkOptions.Refuse(wrong);
        var cases = GeneratorRace.Cases.Where(one => chosen?.Contains(one.Name) != false).ToList();
        var hasMemory = chosen?.Contains(GeneratorMemory.Case) == true;
        var isPinned = isPortable || options.Contains("--pinned");
        var scripts = Array.FindAll(Scripts, one => !isPinned && chosen?.Contains(one) != false);
        var hasScript = scripts.Length > 0;
        string[] needed = isExact ? ["wrk", "k6"]
            : isPortable ? ["nginx"]
            : ["nginx", .. cases.Select(one => one.Peer), hasMemory || hasScript ? "k6" : "nginx"];
        if (Launcher.FaultOf([program, other ?? program, .. needed]) is { } fault)
            return BenchmarkOptions.Refuse(fault);

        // A system's own settings can choose a curve that makes each handshake several times slower.
        Environment.SetEnvironmentVariable("OPENSSL_CONF", "/dev/null");
        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-load-").FullName);
        var (own, goals) = (new OwnGenerator(program) { IsPortable = isPortable }, new Goals(options));
        if (isExact)
        {
            new GeneratorExactness(own, owned, goals, seconds).Run();
            return goals.ExitCode;
        }

        if (!isPinned && (hasScript || cases.Count > 0))
        {
            using var free = owned.Own(new Nginx(owned.Next(0), Launcher.Unpinned));
            free.Value.AwaitReady();
            new ProgramRace(program, other, free.Value, owned.Next(0), goals)
            {
                Seconds = seconds ?? 3,
                Rounds = rounds ?? 12,
            }.Run(cases, scripts);
        }

        using var nginx = owned.Own(new Nginx(owned.Next(0), Launcher.OfTarget));
        nginx.Value.AwaitReady();
        var race = new GeneratorRace(own, nginx.Value, goals, seconds, rounds);
        (string, OwnGenerator)? build = isPortable ? ("native", new OwnGenerator(program))
            : other is null ? null
            : ("other build", new OwnGenerator(other));
        if (isPinned && cases.Count > 0) race.Race(cases, build, hasTools: !isPortable);
        if (chosen?.Contains(GeneratorRace.Alone) == true) race.RunAlone();
        if (hasMemory) new GeneratorMemory(own, nginx.Value, owned.Next(0), goals).Run();
        return goals.ExitCode;
    }

    private static string? FaultOf(string[] options, string[]? chosen, int? seconds, int? rounds)
    {
        if (seconds < 1) return "--seconds takes a whole number above 0";
        if (rounds is < 1 or > Turns.RoundsMax) return $"--rounds takes 1 to {Turns.RoundsMax}";
        if (chosen?.Except(Names).FirstOrDefault() is { } name)
            return $"unknown case '{name}'; use one of {string.Join(", ", Names)}";
        var ofRace = options.Intersect(["--case", "--rounds", "--pinned", "--portable", "--against"]);
        if (options.Contains("--exact") && ofRace.FirstOrDefault() is { } one)
            return $"--exact has no cases, rounds or other builds; remove {one}";
        if (options.Contains("--pinned") && chosen?.Intersect(Scripts).FirstOrDefault() is { } script)
            return $"--pinned has no case '{script}'";
        if (!options.Contains("--portable")) return null;
        if (options.Contains("--against")) return "--portable runs against the native one; remove --against";
        return chosen?.Except(GeneratorRace.Cases.Select(known => known.Name)).FirstOrDefault() is { } alone
            ? $"--portable has no case '{alone}'"
            : null;
    }
}
