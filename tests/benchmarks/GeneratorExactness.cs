using System.Diagnostics;
using System.Globalization;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Whether a generator that lacks CPU still reports the target's own times.</summary>
/// <remarks>Each load has a new target, so each generator is compared with the times that it caused.
/// </remarks>
internal sealed class GeneratorExactness(OwnGenerator own, OwnedDirectory owned, Goals goals, int? length)
{
    private const double BusyWanted = 0.9;
    private const double BusyMin = 0.85;
    private const double BusyTolerance = 0.03;
    private const int SearchesMax = 6;
    private const int UsersUnderQuota = 32;
    private const int RateTooHigh = 500_000;
    private const double DifferenceShareMax = 0.05;
    private const double DifferenceMsMax = 0.1;

    private readonly int _seconds = length ?? 3;
    private readonly string _directory = Directory.CreateDirectory(owned.Next(0)).FullName;
    private readonly List<(string Goal, bool IsMet)> _verdicts = [];

    public void Run()
    {
        var users = FindBusyUsers();
        MarkdownTable.Begin(
            "Situation", "Generator", "Requests/s", "Busy, %", "p50, ms", "Target's p50", "p99, ms",
            "Target's p99", "Exact");
        var busy = Compare($"busy loop, {users} users", Launcher.OfGenerator, users);
        if (CpuQuota.TryCreate(out var fault) is { } made)
        {
            using var quota = owned.Own(made);
            var launcher = Launcher.OfGenerator.WritingIdTo(made.Members);
            Compare($"CPU quota, {UsersUnderQuota} users", launcher, UsersUnderQuota);
        }

        var over = Measure(Launcher.OfGenerator, _seconds, (launcher, url) =>
            own.Run(launcher, OwnGenerator.Rate(url, RateTooHigh, _seconds)));
        Judge("`rate` 500,000", over);
        Console.WriteLine($"\nExact: p50 and p99 are within {DifferenceShareMax:P0} or {DifferenceMsMax} ms");
        if (fault is not null) Console.WriteLine($"The CPU quota was NOT measured; run as root: {fault}");
        goals.Speed($"the busy loop uses at least {BusyMin:P0} of its core", busy.BusyShare >= BusyMin);
        foreach (var (goal, isMet) in _verdicts) goals.Bound(goal, isMet);
        var (sent, dropped) = (over.Figures.Requests, over.Figures.Dropped);
        var planned = (long)RateTooHigh * _seconds;
        goals.Bound(
            $"{sent} sent + {dropped} dropped = {planned} planned", dropped > 0 && sent + dropped == planned);
    }

    private static bool IsNear(double? ms, double targetMs) =>
        Math.Abs(ms!.Value - targetMs) <= Math.Max(DifferenceMsMax, DifferenceShareMax * targetMs);

    private static void Show(string situation, string generator, TimedLoad load) => MarkdownTable.Row(
        $"{situation}", $"{generator}", $"{load.Figures.PerSecond:N0}", $"{load.BusyShare * 100:F0}",
        $"{load.Figures.P50Ms:F2}", $"{load.P50Ms:F2}", $"{load.Figures.P99Ms:F2}", $"{load.P99Ms:F2}",
        $"{(load.IsExact ? "yes" : "no")}");

    // Doubles the users until the loop is too busy, and then halves the interval.
    private int FindBusyUsers()
    {
        var (low, high, users) = (0, 0, 64);
        var tried = new List<(int Users, double Miss)>();
        while (tried.Count < SearchesMax)
        {
            var busy = Measure(Launcher.OfGenerator, 1, (launcher, url) =>
                own.Run(launcher, OwnGenerator.Users(url, users, 1))).BusyShare;
            tried.Add((users, Math.Abs(busy - BusyWanted)));
            if (tried[^1].Miss <= BusyTolerance) break;
            (low, high) = busy < BusyWanted ? (users, high) : (low, users);
            users = high == 0 ? 2 * users : (low + high) / 2;
        }

        return tried.MinBy(one => one.Miss).Users;
    }

    private TimedLoad Compare(string situation, Launcher place, int users)
    {
        var ours = Measure(place, _seconds, (launcher, url) =>
            own.Run(launcher, OwnGenerator.Users(url, users, _seconds)));
        Judge(situation, ours);
        Show("", "wrk", Measure(place, _seconds, (launcher, url) =>
            OtherGenerators.Wrk(launcher, url, users, _seconds)));
        Show("", "k6", Measure(place, _seconds, (launcher, url) =>
            OtherGenerators.K6(launcher, url, users, _seconds, Path.Combine(_directory, "k6.js"))));
        return ours;
    }

    private void Judge(string situation, TimedLoad load)
    {
        Show(situation, "ours", load);
        var (requests, errors) = (load.Figures.Requests, load.Figures.Errors);
        _verdicts.Add(($"{situation}: our times are the target's", load.IsExact));
        _verdicts.Add((
            $"{situation}: our {requests} requests are the target's {load.Answers}, without errors",
            requests == load.Answers && errors == 0));
    }

    private TimedLoad Measure(Launcher place, int seconds, Func<Launcher, string, LoadFigures> generate)
    {
        var idFile = Path.Combine(_directory, "id");
        using var target = new TimedTarget();
        var load = Task.Run(() => generate(place.WritingIdTo(idFile), target.Url));
        var busy = Task.WaitAny(target.Loaded, load) == 0 ? BusyShare(idFile, seconds) : double.NaN;
        var figures = load.Result;
        var (answers, p50, p99) = target.End();
        return new TimedLoad(figures, busy, answers, p50, p99);
    }

    // In the middle of the load, so that the start of the process does not count.
    private static double BusyShare(string idFile, int seconds)
    {
        var id = int.Parse(File.ReadAllText(idFile), CultureInfo.InvariantCulture);
        using var process = Process.GetProcessById(id);
        Thread.Sleep(TimeSpan.FromSeconds(0.1 * seconds));
        var (before, clock) = (process.TotalProcessorTime, Stopwatch.StartNew());
        Thread.Sleep(TimeSpan.FromSeconds(0.6 * seconds));
        process.Refresh();
        return process.HasExited ? double.NaN : (process.TotalProcessorTime - before) / clock.Elapsed;
    }

    /// <summary>What a generator reports, and the target's own numbers.</summary>
    private sealed record TimedLoad(
        LoadFigures Figures, double BusyShare, long Answers, double P50Ms, double P99Ms)
    {
        public bool IsExact => IsNear(Figures.P50Ms, P50Ms) && IsNear(Figures.P99Ms, P99Ms);
    }
}
