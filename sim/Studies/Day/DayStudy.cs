using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <param name="Jobs">In the order of their submissions.</param>
public sealed record DayRun(IReadOnlyList<JobFate> Jobs, IReadOnlyList<FalseBlame> FalseBlames);

/// <summary>What a decision did to the jobs of some days.</summary>
public sealed record DecisionEffect(int Ad, int Helped, int Harmed, int FalseBlames);

/// <summary>Runs each day with all decisions and without each one, and compares the runs job by job.
/// </summary>
public sealed class DayStudy
{
    private static readonly Duration Minute = Duration.FromMinutes(1);
    private static readonly Duration NotableWait = Duration.FromSeconds(10);

    private static readonly SortedDictionary<int, DayVariant> Without = new()
    {
        [DecisionNote.Idempotency] = DayVariant.WithoutKeys,
        [DecisionNote.Guards] = DayVariant.WithoutGuards,
        [DecisionNote.Slo] = DayVariant.WithoutSlo,
        [DecisionNote.Spillover] = DayVariant.WithoutSpillover,
        [DecisionNote.Retries] = DayVariant.WithoutRetries,
        [DecisionNote.Learning] = DayVariant.WithoutLearning,
    };

    private readonly List<ulong> _seeds;
    private readonly IReadOnlyList<int> _decisions;
    private readonly ConcurrentDictionary<(ulong Seed, DayVariant Variant), DayRun> _runs = [];

    /// <param name="decisions">Their numbers; all if it is empty.</param>
    /// <param name="onRun">Gets the number of ended runs and of all runs, from any thread.</param>
    public DayStudy(
        ulong firstSeed, int seeds, IReadOnlyList<int> decisions, int hours = DayPlan.HoursMax,
        Action<int, int>? onRun = null)
    {
        _seeds = [.. Enumerable.Range(0, seeds).Select(n => firstSeed + (ulong)n)];
        _decisions = decisions.Count > 0 ? [.. decisions.Distinct().Order()] : [.. Without.Keys];
        var runs = (from seed in _seeds
                    from variant in _decisions.Select(ad => Without[ad]).Prepend(DayVariant.Ordinary)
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

    public IEnumerable<DecisionEffect> Effects =>
        from ad in _decisions
        let gains = ListJobs(DayVariant.Ordinary)
            .Zip(ListJobs(Without[ad]), (with, without) => Compare(ad, with, without))
        select new DecisionEffect(
            ad, gains.Count(gain => gain > 0), gains.Count(gain => gain < 0),
            FalseBlames.Count(one => one.Blame.Ad == ad));

    /// <summary>The sums of all days, as Markdown.</summary>
    public string ToTable()
    {
        var text = new StringBuilder(
            "| Decision | Jobs helped | Jobs harmed | False blames |\n|---|---:|---:|---:|\n");
        foreach (var (ad, helped, harmed, blames) in Effects)
            text.Append(CultureInfo.InvariantCulture, $"| AD-{ad} | {helped} | {harmed} | {blames} |\n");
        var jobs = ListJobs(DayVariant.Ordinary);
        return text.Append(
            CultureInfo.InvariantCulture,
            $"\nSums of {_seeds.Count} simulated days with {jobs.Count} jobs. With all decisions, "
            + $"{jobs.Count(job => job.Waited >= Minute)} waited a minute or more, and "
            + $"{jobs.Count(job => !job.HasPassed && !job.MayFail)} failed for no reason of their own.\n")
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

    /// <summary>Above 0 if the job was better off with the decision. Its conclusion counts first, and then
    /// what the decision is for.</summary>
    private static int Compare(int ad, JobFate with, JobFate without)
    {
        if (with.HasPassed != without.HasPassed && !with.MayFail && !without.MayFail)
            return with.HasPassed ? 1 : -1;
        return ad switch
        {
            DecisionNote.Idempotency => without.IsDoubled.CompareTo(with.IsDoubled),
            DecisionNote.Spillover when without.Waited - with.Waited >= Minute => 1,
            DecisionNote.Spillover when with.Waited - without.Waited >= Minute => -1,
            DecisionNote.Learning when with.Waited is not null && without.Waited is not null =>
                without.IsDelayed.CompareTo(with.IsDelayed),
            _ => 0,
        };
    }

    private List<JobFate> ListJobs(DayVariant variant) =>
        [.. _seeds.SelectMany(seed => _runs[(seed, variant)].Jobs)];
}
