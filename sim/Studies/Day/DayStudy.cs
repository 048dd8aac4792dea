using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <param name="Jobs">In the order of their submissions.</param>
public sealed record DayRun(
    IReadOnlyList<JobFate> Jobs, IReadOnlyList<DayMove> Moves, IReadOnlyList<FalseBlame> FalseBlames);

/// <summary>What has become of the jobs of all days in one variant.</summary>
/// <param name="Spoiled">Failed for no reason of their own.</param>
/// <param name="Doubled">Sent their load twice.</param>
/// <param name="Delayed">Began in a datacenter with slow disks or slow workers.</param>
public sealed record DayTotals(int Spoiled, int Doubled, int Delayed, double MeanWaitSeconds);

/// <summary>Runs each day with all decisions, and again in other variants. It compares only totals, because
/// one moved job changes where all later ones find free cores.</summary>
public sealed class DayStudy
{
    private static readonly Duration NotableWait = Duration.FromSeconds(10);

    private readonly List<ulong> _seeds;
    private readonly List<DayVariant> _variants;
    private readonly ConcurrentDictionary<(ulong Seed, DayVariant Variant), DayRun> _runs = [];

    /// <param name="variants">They run beside the ordinary day.</param>
    /// <param name="onRun">Gets the number of ended runs and of all runs, from any thread.</param>
    public DayStudy(
        ulong firstSeed, int seeds, IEnumerable<DayVariant> variants, int hours = DayPlan.HoursMax,
        Action<int, int>? onRun = null)
    {
        _seeds = [.. Enumerable.Range(0, seeds).Select(n => firstSeed + (ulong)n)];
        _variants = [.. variants.Prepend(DayVariant.Ordinary).Distinct().Order()];
        var runs = (from seed in _seeds
                    from variant in _variants
                    select (Seed: seed, Variant: variant)).ToList();
        var atOnce = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.ForEach(Partitioner.Create(runs, loadBalance: true), atOnce, run =>
        {
            _runs[run] = new DayWorld(new DayPlan(run.Seed, hours), run.Variant).Run();
            onRun?.Invoke(_runs.Count, runs.Count);
        });
    }

    /// <summary>Of the runs with all decisions.</summary>
    public IEnumerable<(ulong Seed, FalseBlame Blame)> FalseBlames =>
        _seeds.SelectMany(seed =>
            _runs[(seed, DayVariant.Ordinary)].FalseBlames.Select(blame => (seed, blame)));

    /// <summary>The moves of a decision that left a trouble, those that entered one, and all others.
    /// </summary>
    public (int Out, int Into, int Others) CountMoves(int ad)
    {
        var moves = _seeds.SelectMany(seed => _runs[(seed, DayVariant.Ordinary)].Moves)
            .Where(move => move.Ad == ad).ToList();
        var left = moves.Count(move => move is { LeftTrouble: true, MetTrouble: false });
        var entered = moves.Count(move => move is { LeftTrouble: false, MetTrouble: true });
        return (left, entered, moves.Count - left - entered);
    }

    public DayTotals Sum(DayVariant variant)
    {
        var jobs = ListJobs(variant);
        return new DayTotals(
            jobs.Count(job => !job.HasPassed && !job.MayFail),
            jobs.Count(job => job.IsDoubled),
            jobs.Count(job => job.IsDelayed),
            jobs.Average(job => job.Waited?.Milliseconds / 1000.0) ?? 0);
    }

    /// <summary>The sums of all days, as Markdown.</summary>
    public string ToTable()
    {
        var jobs = ListJobs(DayVariant.Ordinary);
        var text = new StringBuilder($"Sums of {_seeds.Count} simulated days with {jobs.Count} jobs.\n\n");
        text.Append("| Run | Spoiled | Sent twice | Delayed | Mean wait, s |\n|---|---:|---:|---:|---:|\n");
        foreach (var variant in _variants)
        {
            var (spoiled, doubled, delayed, wait) = Sum(variant);
            text.Append(
                CultureInfo.InvariantCulture,
                $"| {variant} | {spoiled} | {doubled} | {delayed} | {wait:F0} |\n");
        }

        text.Append("\n| Moves | Out of a trouble | Into one | Others |\n|---|---:|---:|---:|\n");
        foreach (var ad in (int[])[DecisionNote.Slo, DecisionNote.Learning])
        {
            var (left, entered, others) = CountMoves(ad);
            text.Append(CultureInfo.InvariantCulture, $"| AD-{ad} | {left} | {entered} | {others} |\n");
        }

        return text.Append(CultureInfo.InvariantCulture, $"\nFalse blames: {FalseBlames.Count()}.\n")
            .Append(DescribeTold(jobs.Where(job => !job.HasMoved), "stayed where they were sent"))
            .Append(DescribeTold(jobs.Where(job => job.HasMoved), "moved")).ToString();
    }

    /// <summary>Jobs that start at once, as told, would only make the error look small.</summary>
    private static string DescribeTold(IEnumerable<JobFate> jobs, string what)
    {
        var waits = (from job in jobs
                     where job is { Told: not null, Waited: not null }
                     where job.Told >= NotableWait || job.Waited >= NotableWait
                     select (Told: job.Told!.Value.Milliseconds, True: job.Waited!.Value.Milliseconds))
            .ToList();
        return waits.Count == 0 ? "" : $"Of the jobs that {what}, {waits.Count} waited or were expected to. "
            + $"True wait: {Describe(waits.Select(one => one.True))}. "
            + $"Error of the gate: {Describe(waits.Select(one => Math.Abs(one.Told - one.True)))}.\n";

        string Describe(IEnumerable<long> ms) =>
            $"median {ms.Order().ElementAt(waits.Count / 2) / 1000} s, "
            + $"p95 {ms.Order().ElementAt(waits.Count * 95 / 100) / 1000} s";
    }

    private List<JobFate> ListJobs(DayVariant variant) =>
        [.. _seeds.SelectMany(seed => _runs[(seed, variant)].Jobs)];
}
