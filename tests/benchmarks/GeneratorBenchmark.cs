using System.Globalization;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Benchmarks;

/// <summary>How fast and how exact a worker's load generator is, beside other generators.</summary>
internal sealed class GeneratorBenchmark : IBenchmark
{
    private const int RoundsDefault = 3;
    private const int WrongUse = 2;

    public string Name => "generator";

    public string Summary =>
        "the load generator beside wrk, h2load and k6; "
        + "--exact, --portable, --program FILE, --case NAME, --seconds N, --rounds N, --strict";

    public int Run(string[] options)
    {
        var (name, goals) = (ValueOf(options, "--case"), new Goals(options));
        var cases = GeneratorRace.Cases.Where(one => name is null || one.Name == name).ToList();
        var program = ValueOf(options, "--program") is { } file
            ? Path.Combine(Environment.CurrentDirectory, file)
            : Environment.GetEnvironmentVariable("HYPERSCALE_PROGRAM") ?? WorkloadProgram.Own.Path;
        var (seconds, rounds) = (NumberOf(options, "--seconds"), NumberOf(options, "--rounds"));
        if (seconds < 1 || rounds < 1) return Refuse("--seconds and --rounds take a whole number above 0");
        if (cases.Count == 0 && name != GeneratorRace.Alone)
        {
            var names = string.Join(", ", GeneratorRace.Cases.Select(one => one.Name));
            return Refuse($"unknown case '{name}'; use one of {names}, {GeneratorRace.Alone}");
        }

        var (isExact, isPortable) = (options.Contains("--exact"), options.Contains("--portable"));
        if (isExact && (name is not null || rounds is not null || isPortable))
            return Refuse("--exact has no cases or rounds; remove --case, --rounds and --portable");
        if (isPortable && cases.Count == 0) return Refuse($"--portable has no case '{name}'");
        string[] needed =
            isExact ? ["wrk", "k6"] : isPortable ? ["nginx"] : ["nginx", .. cases.Select(one => one.Peer)];
        if (Launcher.FaultOf([program, .. needed]) is { } fault) return Refuse(fault);

        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-load-").FullName);
        var own = new OwnGenerator(program);
        if (isExact)
        {
            new GeneratorExactness(own, owned, goals, seconds).Run();
            return goals.ExitCode;
        }

        using var nginx = owned.Own(new Nginx(owned.Next(0)));
        nginx.Value.AwaitReady();
        var race = new GeneratorRace(own, nginx.Value, goals, seconds, rounds ?? RoundsDefault);
        if (isPortable) race.RacePlatforms(cases, new OwnGenerator(program) { IsPortable = true });
        else if (cases.Count > 0) race.Race(cases);
        if (!isPortable && name is null or GeneratorRace.Alone) race.RunAlone();
        return goals.ExitCode;
    }

    private static int Refuse(string fault)
    {
        Console.Error.WriteLine(fault);
        return WrongUse;
    }

    private static string? ValueOf(string[] options, string option) =>
        Array.IndexOf(options, option) is >= 0 and var at ? options.ElementAtOrDefault(at + 1) ?? "" : null;

    private static int? NumberOf(string[] options, string option) =>
        ValueOf(options, option) is not { } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
